package io.github.rollcall.lbmanager.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests when a leader that cannot read AWS steps down. The resync interval is 10 seconds. */
class StepDownPolicyTest {
    private final StepDownPolicy policy = new StepDownPolicy(Duration.ofSeconds(10));

    private boolean isDue(int activeSince, int lastRead, int now) {
        return policy.isDue(
                Instant.ofEpochSecond(activeSince),
                Instant.ofEpochSecond(lastRead),
                List.of(new RollcallException(ExitCode.UNAVAILABLE, "unreachable")),
                Instant.ofEpochSecond(now));
    }

    @Test
    void aLeaderStepsDownThreeResyncsAfterItsLastRead() {
        assertThat(isDue(100, 200, 230)).isFalse();
        assertThat(isDue(100, 200, 231)).isTrue();
    }

    @Test
    void aLeaderThatHasNothingToReadStays() {
        assertThat(policy.isDue(Instant.EPOCH, Instant.EPOCH, List.of(), Instant.ofEpochSecond(1_000)))
                .isFalse();
    }

    @Test
    void theTimeDoublesWithEachTermUntilAReadSucceeds() {
        assertThat(isDue(100, 0, 130)).isFalse();
        assertThat(isDue(100, 0, 131)).isTrue();

        assertThat(isDue(200, 0, 260)).isFalse();
        assertThat(isDue(200, 0, 261)).isTrue();

        assertThat(isDue(300, 310, 341)).isTrue();
    }
}
