package io.github.rollcall.elbpresence;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.ToolRun;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.ScalingInstance;
import io.github.rollcall.harness.aws.StrictAws;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A target group was deleted, and is still on the command line. */
class RetiredTargetGroupTest {
    @Test
    void theHookIsCompleted() {
        try (StrictAws aws = StrictAws.inRealTime().withoutLimits();
                MetadataServer metadata = MetadataServer.of("i-1", "10.0.0.1")) {
            Balancer api =
                    aws.targetGroup("api").healthyAfter(Duration.ZERO).deregistrationDelay(Duration.ofSeconds(1));
            ScalingInstance instance = aws.group("web")
                    .terminationHook("drain", Duration.ofHours(1))
                    .instance("i-1")
                    .on(metadata);
            try (ToolRun run = InProcess.script("ElbPresence")
                    .aws(aws.url())
                    .on(metadata)
                    .args("--target-group", "api", "--target-group", "retired", "--termination-hook", "drain")
                    .start()) {
                run.awaitSaid(": ready", 1);

                instance.terminate();
                InstanceScene.eventually(instance::isTerminated);

                assertThat(instance.completions()).containsExactly("drain CONTINUE");
                assertThat(api.state("i-1")).isEqualTo(Balancer.State.ABSENT);
            }
        }
    }
}
