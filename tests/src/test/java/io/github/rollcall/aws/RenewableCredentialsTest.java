package io.github.rollcall.aws;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.Moto;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.elasticloadbalancing.ElasticLoadBalancingClient;
import software.amazon.awssdk.services.elasticloadbalancing.model.ElasticLoadBalancingException;

/** Credentials that are replaced while a daemon runs. */
class RenewableCredentialsTest {
    private static final String READ = "DescribeLoadBalancers";

    private final AwsProxy aws = AwsProxy.before(Moto.shared());

    @AfterEach
    void close() {
        aws.close();
    }

    @ParameterizedTest
    @CsvSource({"ExpiredToken,2", "InvalidClientTokenId,2", "UnrecognizedClientException,2", "AccessDenied,1"})
    void onlyRefusedOnesAreLookedForAgain(String code, int keys, @TempDir Path folder) throws IOException {
        String profile = "[web]\naws_access_key_id = %s\naws_secret_access_key = secret\n";
        Path file = Files.writeString(folder.resolve("credentials"), profile.formatted("AKIAFIRST"));
        Map<String, String> variables = Map.of("AWS_PROFILE", "web", "AWS_SHARED_CREDENTIALS_FILE", file.toString());
        ElasticLoadBalancingClient elb = new AwsClients(
                        new AwsClients.Settings(Moto.REGION, aws.url(), Duration.ofSeconds(30), 0),
                        new InstanceMetadataClient(Map.of("AWS_EC2_METADATA_DISABLED", "true")),
                        variables)
                .client(ElasticLoadBalancingClient.builder());
        elb.describeLoadBalancers();
        Files.writeString(file, profile.formatted("AKIASECOND"));
        aws.error(READ, 1, 403, code, "The security token included in the request is not valid");

        assertThatThrownBy(elb::describeLoadBalancers).isInstanceOf(ElasticLoadBalancingException.class);
        elb.describeLoadBalancers();

        assertThat(aws.accessKeys()).hasSize(keys);
    }
}
