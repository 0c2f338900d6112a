package io.github.rollcall.elbpresence;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.ScalingInstance;
import io.github.rollcall.harness.aws.StrictAws;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the manual's command for completing another instance's termination hook. */
class RemoteHookTest {
    private static final String ADDRESS = "10.0.0.1";

    @ParameterizedTest
    @CsvSource({
        "--everywhere,                       78, 0",
        "--target-group api,                 78, 0",
        "--everywhere --private-ip 10.0.0.1, 0,  1"
    })
    void theHookOfAnAddressIsCompletedOnlyIfTheAddressIsKnown(String targets, int exit, int completions) {
        try (StrictAws aws = StrictAws.inRealTime().withoutLimits();
                MetadataServer otherHost = MetadataServer.of("i-2", "10.0.0.2")) {
            Balancer api = aws.ipTargetGroup("api")
                    .deregistrationDelay(Duration.ofSeconds(2))
                    .with(ADDRESS);
            ScalingInstance instance = aws.group("web")
                    .terminationHook("leave", Duration.ofHours(1))
                    .instance("i-1")
                    .terminate();

            var run = InProcess.script("ElbPresence")
                    .aws(aws.url())
                    .on(otherHost)
                    .args("--deregister-only", "--instance-id", "i-1", "--termination-hook", "leave")
                    .args(targets.split(" "))
                    .run();

            assertThat(instance.completions()).as("%s", run).hasSize(completions);
            assertThat(run.exit()).as("%s", run).isEqualTo(exit);
            assertThat(api.state(ADDRESS).isRegistered()).isEqualTo(completions == 0);
            assertThat(run.err().contains("--private-ip")).as("%s", run).isEqualTo(exit != 0);
        }
    }
}
