package io.github.rollcall.lbmanager.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.lbmanager.reconcile.RoomRule.Decision;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the timeout. {@code FullBalancerReconcilerTest} has whole replacements. */
class RoomRuleTest {
    private static final Member OLD = new Member("i-old", null);
    private static final Member NEW = new Member("i-new", null);
    private static final long BEGIN = Duration.ofHours(1).toNanos();

    @ParameterizedTest
    @CsvSource({
        "new member, reported, 299, false",
        "new member, reported, 300, true",
        "health,     reported, 300, false",
        "health,     denied,   299, false",
        "health,     denied,   300, true"
    })
    void theLastHealthyMemberLeavesOnlyAfterAWaitOfFiveMinutesHasFailed(
            String awaited, String read, int seconds, boolean leaves) {
        RoomWait wait = awaited.equals("health") ? new RoomWait.ForHealth(BEGIN) : new RoomWait.ForNewMember(BEGIN);
        Health health = read.equals("denied")
                ? new Health.Failed(new RollcallException(ExitCode.REFUSED, "denied"))
                : new Health.Reported(Map.of(OLD, MemberHealth.State.IN_SERVICE));

        Decision decision = RoomRule.decide(
                Set.of(OLD),
                Set.of(OLD, NEW),
                health,
                wait,
                BEGIN + Duration.ofSeconds(seconds).toNanos());

        assertThat(decision.leaving()).isEqualTo(leaves ? Set.of(OLD) : Set.of());
        assertThat(decision.isAfterTimeout()).isEqualTo(leaves);
    }
}
