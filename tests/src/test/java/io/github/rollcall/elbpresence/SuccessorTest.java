package io.github.rollcall.elbpresence;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.compatibility.Release;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.StrictAws;
import java.time.Duration;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A container deployment starts the next elb-presence while the previous one is draining. These are real processes. */
class SuccessorTest {
    private static final String ID = "i-1";

    static Stream<Arguments> versions() {
        return Stream.of(
                Arguments.of("0.3.0", (Supplier<ToolRunner>) () -> Release.V0_3_0.tool("ElbPresence"), 1),
                Arguments.of("0.4.0", (Supplier<ToolRunner>) () -> Release.V0_4_0.tool("ElbPresence"), 2),
                Arguments.of("this version", (Supplier<ToolRunner>) () -> ToolRunner.withoutJbang("ElbPresence"), 1));
    }

    /** Release 0.4.0 has the fault, which proves that the scene detects it. */
    @ParameterizedTest(name = "{0}")
    @MethodSource("versions")
    void aStopWithoutANoticeLeavesTheSuccessorRegistered(
            String name, Supplier<ToolRunner> version, int deregistrations) {
        try (StrictAws aws = StrictAws.inRealTime().withoutLimits();
                MetadataServer metadata = MetadataServer.of(ID, "10.0.0.1")) {
            Balancer api = aws.targetGroup("api").healthyAfter(Duration.ZERO).deregistrationDelay(Duration.ofHours(1));
            InProcess next =
                    InProcess.script("ElbPresence").aws(aws.url()).on(metadata).args("--target-group", "api");
            try (ToolRunner.Run previous = version.get()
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
                            .hasSize(deregistrations);
                    assertThat(api.state(ID).isRegistered()).isEqualTo(deregistrations == 1);
                }
            }
        }
    }
}
