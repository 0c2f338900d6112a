package io.github.rollcall.aws;

import static com.github.tomakehurst.wiremock.client.WireMock.aResponse;
import static com.github.tomakehurst.wiremock.client.WireMock.any;
import static com.github.tomakehurst.wiremock.client.WireMock.anyUrl;
import static com.github.tomakehurst.wiremock.client.WireMock.matching;
import static com.github.tomakehurst.wiremock.client.WireMock.ok;
import static com.github.tomakehurst.wiremock.core.WireMockConfiguration.options;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.tomakehurst.wiremock.WireMockServer;
import io.github.rollcall.aws.internal.Ec2Reader;
import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.harness.Ports;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A host whose clock is wrong can still read EC2, as it can with a client of the SDK. */
class Ec2ClockTest {
    @Test
    void aRejectedRequestIsSignedAgainWithTheTimeOfEc2() {
        WireMockServer ec2 =
                new WireMockServer(options().bindAddress("127.0.0.1").port(Ports.next()));
        ec2.start();
        try {
            ec2.stubFor(
                    any(anyUrl())
                            .willReturn(
                                    aResponse()
                                            .withStatus(400)
                                            .withHeader("Date", "Wed, 01 Jan 2020 12:00:00 GMT")
                                            .withBody(
                                                    "<Response><Errors><Error><Code>RequestExpired</Code></Error></Errors></Response>")));
            ec2.stubFor(any(anyUrl())
                    .withHeader("X-Amz-Date", matching("20200101T120.*"))
                    .willReturn(ok("<DescribeInstancesResponse><reservationSet/></DescribeInstancesResponse>")));
            AwsClients aws = new AwsClients(
                    new AwsClients.Settings(
                            "us-east-1", URI.create("http://127.0.0.1:" + ec2.port()), Duration.ofSeconds(30), 0),
                    new InstanceMetadataClient(Map.of("AWS_EC2_METADATA_DISABLED", "true")),
                    Map.of());

            assertThat(Ec2Reader.of(aws).instance("i-1")).isEmpty();
            assertThat(ec2.getAllServeEvents()).hasSize(2);
        } finally {
            ec2.stop();
        }
    }
}
