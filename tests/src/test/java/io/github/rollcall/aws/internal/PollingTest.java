package io.github.rollcall.aws.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.ClassicLoadBalancer;
import io.github.rollcall.loadbalancer.LoadBalancer;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PollingTest {
    private static final Duration HOUR = Duration.ofHours(1);

    @ParameterizedTest
    @CsvSource({",230,260", "ServiceUnavailable,230,260", "Throttling,55,75"})
    void anHourOfWaitingCostsAFewCallsPerMinute(String error, int least, int most) {
        Simulation simulation = new Simulation(1);
        StrictAws aws = new StrictAws(simulation);
        aws.classic("web");
        if (error != null) {
            aws.fail(StrictAws.ANY, error, HOUR);
        }
        LoadBalancer web = ClassicLoadBalancer.named(aws.clients("i-1", 2), "web");
        Polling polling = Polling.ofReads(simulation.random()::nextDouble);

        while (simulation.elapsed().compareTo(HOUR) < 0) {
            var _ = catchThrowable(() -> polling.call(() -> web.health()));
            simulation.sleep(polling.nextPause());
        }

        assertThat(aws.calls(StrictAws.ANY)).hasSizeBetween(least, most);
    }

    @Test
    void theSdkRetriesOnlyTheFirstCallOfAnOutage() {
        try (StrictAws aws = StrictAws.inRealTime().fail(StrictAws.ANY, "ServiceUnavailable", HOUR)) {
            Map<String, String> environment = Map.of(
                    "AWS_ACCESS_KEY_ID", "AKIAROLLCALLTEST",
                    "AWS_SECRET_ACCESS_KEY", "test",
                    "AWS_EC2_METADATA_DISABLED", "true");
            AwsClients clients = new AwsClients(
                    new AwsClients.Settings(StrictAws.REGION, aws.url(), Duration.ofMinutes(1), 2),
                    new InstanceMetadataClient(environment),
                    environment);
            LoadBalancer web = ClassicLoadBalancer.named(clients, "web");
            Polling polling = Polling.ofReads(() -> 0.5);

            assertThat(catchThrowable(() -> polling.call(() -> web.health())))
                    .hasMessageContaining("ServiceUnavailable");
            assertThat(catchThrowable(() -> polling.call(() -> web.health())))
                    .hasMessageContaining("ServiceUnavailable");
            assertThat(aws.calls(StrictAws.ANY)).hasSize(3 + 1);

            aws.heal().classic("web").with("i-1");
            assertThat(polling.call(() -> web.health())).hasSize(1);
        }
    }
}
