package io.github.rollcall.elbpresence;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.StrictAws;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A container deployment starts the next elb-presence while the previous one is draining. These are real processes. */
class SuccessorTest {
    private static final String ID = "i-1";

    @Test
    void aStopWithoutANoticeLeavesTheSuccessorRegistered() {
        try (StrictAws aws = StrictAws.inRealTime().withoutLimits();
                MetadataServer metadata = MetadataServer.of(ID, "10.0.0.1")) {
            Balancer api = aws.targetGroup("api").healthyAfter(Duration.ZERO).deregistrationDelay(Duration.ofHours(1));
            InProcess next =
                    InProcess.script("ElbPresence").aws(aws.url()).on(metadata).args("--target-group", "api");
            try (ToolRunner.Run previous = ToolRunner.withoutJbang("ElbPresence")
                    .aws(aws.url())
                    .on(metadata)
                    .args("--target-group", "api", "--drain-timeout", "15s")
                    .start()) {
                previous.says("ready").signal("TERM").says("deregistered");

                try (InProcess.Run successor = next.start()) {
                    successor.says("ready");

                    assertThat(previous.exit()).as("%s", previous).isEqualTo(75);
                    assertThat(aws.calls("DeregisterTargets"))
                            .as("%s", previous)
                            .hasSize(1);
                    assertThat(api.state(ID).isRegistered()).isTrue();
                }
            }
        }
    }
}
