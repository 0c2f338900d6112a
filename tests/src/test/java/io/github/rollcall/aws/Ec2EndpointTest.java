package io.github.rollcall.aws;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.aws.internal.credentials.AwsConfiguration;
import io.github.rollcall.aws.internal.credentials.AwsEnvironment;
import io.github.rollcall.aws.internal.credentials.BotoFiles;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.ec2.endpoints.Ec2EndpointProvider;

/** Compares the host name that the library builds for EC2 with the SDK's endpoint rules. It makes no request. */
class Ec2EndpointTest {
    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "false, true", "true, true"})
    void everyRegionOfEveryPartitionHasTheHostNameOfTheSdk(boolean fips, boolean dualStack) {
        AwsEnvironment environment = new AwsEnvironment(Map.of(
                "HOME", "/nonexistent",
                "AWS_USE_FIPS_ENDPOINT", String.valueOf(fips),
                "AWS_USE_DUALSTACK_ENDPOINT", String.valueOf(dualStack)));
        ClientFactory factory = new ClientFactory(
                new AwsClients.Settings(null, null, Duration.ofSeconds(1), 0),
                new AwsConfiguration(environment, BotoFiles.NONE),
                environment.proxies());
        Map<String, String> built = new TreeMap<>();
        Map<String, String> expected = new TreeMap<>();
        Stream<Region> future = Stream.of("eu-east-9", "us-gov-north-9", "cn-south-9", "eusc-de-west-9")
                .map(Region::of);

        Stream.concat(Region.regions().stream().filter(region -> !region.isGlobalRegion()), future)
                .forEach(region -> {
                    built.put(region.id(), factory.ec2Endpoint(region.id()).getHost());
                    expected.put(
                            region.id(),
                            Ec2EndpointProvider.defaultProvider()
                                    .resolveEndpoint(rule ->
                                            rule.region(region).useFips(fips).useDualStack(dualStack))
                                    .join()
                                    .url()
                                    .getHost());
                });

        assertThat(built)
                .containsKeys("us-east-1", "cn-north-1", "us-iso-east-1", "eusc-de-east-1")
                .containsAllEntriesOf(expected);
    }
}
