package io.github.rollcall.elbpresence.turn;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.elbpresence.turn.TurnRule.Reserve;
import io.github.rollcall.elbpresence.turn.WaitRule.Capacity;
import io.github.rollcall.elbpresence.turn.WaitRule.Stay;
import io.github.rollcall.elbpresence.turn.WaitRule.Stop;
import io.github.rollcall.elbpresence.turn.WaitRule.TargetState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WaitRuleTest {
    private static TargetState with(Capacity capacity) {
        return new TargetState(capacity, 0, 0);
    }

    @ParameterizedTest
    @CsvSource({"RESTART, 419, HALF", "RESTART, 420, ONE_UNLESS_INITIAL", "MAY_BE_FINAL, 420, ONE"})
    void theReserveShrinksAfterSevenMinutes(Stop stop, int seconds, Reserve expected) {
        assertThat(WaitRule.reserve(stop, Duration.ofSeconds(seconds))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"NO_HEALTHY_HOST, EVERYWHERE", "TOO_FEW_OTHERS,", "ENOUGH_OTHERS,", "UNKNOWN,", "IGNORED,"})
    void aRestartProceedsIfNoTargetHasAHealthyHost(Capacity second, Stay expected) {
        List<TargetState> targets = List.of(with(Capacity.NO_HEALTHY_HOST), with(second));

        assertThat(WaitRule.withoutHealthyHost(Stop.RESTART, targets)).isEqualTo(Optional.ofNullable(expected));
        assertThat(WaitRule.withoutHealthyHost(Stop.MAY_BE_FINAL, targets)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"3, 3,", "4, 0, UNLESS_DEREGISTERED", "0, 4, UNLESS_DEREGISTERED"})
    void aRestartProceedsAfterFourFailuresInOneTarget(int reads, int changes, Stay expected) {
        TargetState failing = new TargetState(Capacity.UNKNOWN, reads, changes);
        List<TargetState> targets = List.of(with(Capacity.ENOUGH_OTHERS), failing);

        assertThat(WaitRule.inAwsOutage(Stop.RESTART, targets)).isEqualTo(Optional.ofNullable(expected));
        assertThat(WaitRule.inAwsOutage(Stop.MAY_BE_FINAL, targets)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "NO_HEALTHY_HOST, WHERE_NEEDED, true",
        "TOO_FEW_OTHERS, WHERE_NEEDED, true",
        "UNKNOWN, UNLESS_DEREGISTERED, true",
        "ENOUGH_OTHERS, UNLESS_DEREGISTERED, false",
        "IGNORED, UNLESS_DEREGISTERED, false"
    })
    void anExpiredRestartDrainsOnlyIfATargetLacksHosts(Capacity second, Stay expected, boolean isNeeded) {
        List<TargetState> targets = List.of(with(Capacity.ENOUGH_OTHERS), with(second));

        assertThat(WaitRule.atExpiry(Stop.RESTART, targets)).isEqualTo(expected);
        assertThat(WaitRule.atExpiry(Stop.MAY_BE_FINAL, targets)).isEqualTo(Stay.WHERE_NEEDED);
        assertThat(with(second).mayNeedHost()).isEqualTo(isNeeded);
    }
}
