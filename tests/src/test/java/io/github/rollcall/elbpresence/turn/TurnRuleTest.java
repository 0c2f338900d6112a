package io.github.rollcall.elbpresence.turn;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.elbpresence.turn.TurnRule.Hosts;
import io.github.rollcall.elbpresence.turn.TurnRule.Seen;
import io.github.rollcall.elbpresence.turn.TurnRule.Verdict;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.loadbalancer.internal.MemberListing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TurnRuleTest {
    private static final Map<String, State> STATES = Map.of(
            "healthy", State.IN_SERVICE,
            "shifted", State.IN_SERVICE,
            "initial", State.INITIAL,
            "unknown", State.UNKNOWN,
            "draining", State.DRAINING,
            "unhealthy", State.OUT_OF_SERVICE,
            "unused", State.UNUSED);

    /** Parses members such as {@code a=healthy}. Each gets its own port. */
    private static Hosts hosts(String own, String members) {
        List<MemberHealth> all = new ArrayList<>();
        Set<Member> shifted = new HashSet<>();
        for (String word : members.strip().split(" ", -1)) {
            String[] parts = word.split("=", -1);
            Member member = new Member(parts[0], all.size());
            all.add(new MemberHealth(member, STATES.get(parts[1]), parts[1], ""));
            if (parts[1].equals("shifted")) {
                shifted.add(member);
            }
        }
        return Hosts.of(own, new MemberListing(all, shifted));
    }

    /** Judges the last of these responses, which are separated by a slash. */
    private static Verdict judge(String own, String responses, long slot, int lingerSeconds) {
        Seen seen = Seen.NOTHING;
        Hosts last = null;
        for (String response : responses.split("/", -1)) {
            last = hosts(own, response);
            seen = seen.with(last);
        }
        return TurnRule.judge(last, seen, slot, TurnRule.Reserve.HALF, Duration.ofSeconds(lingerSeconds));
    }

    @ParameterizedTest
    @CsvSource({
        "a=healthy b=healthy, WAIT, LEAVE",
        "b=healthy c=healthy, LEAVE, WAIT",
        "a=healthy b=healthy c=healthy, LEAVE, LEAVE",
        "a=healthy b=healthy c=healthy d=healthy, LEAVE, WAIT",
        "a=healthy b=healthy c=healthy d=draining, WAIT, WAIT",
        "a=healthy b=healthy c=healthy d=initial, WAIT, WAIT",
        "a=healthy b=healthy c=healthy d=unhealthy, LEAVE, LEAVE",
        "a=healthy b=healthy c=healthy d=unused, LEAVE, LEAVE",
        "a=healthy b=healthy c=healthy d=draining / a=healthy b=healthy c=healthy, WAIT, WAIT",
        "a=draining b=healthy c=healthy c=healthy d=draining, WAIT, WAIT",
        "b=healthy c=draining c=healthy, LEAVE, WAIT",
        "b=healthy c=shifted, WAIT, WAIT",
        "b=healthy c=unknown, WAIT, WAIT",
        "b=healthy c=unhealthy, WAIT, WAIT",
        "b=initial c=draining, WAIT, WAIT",
        "b=unhealthy, NO_HEALTHY_HOST, NO_HEALTHY_HOST",
        "a=initial b=unhealthy c=draining d=unhealthy e=shifted, NO_HEALTHY_HOST, NO_HEALTHY_HOST",
        "a=healthy b=unhealthy, WAIT, LEAVE",
        "a=draining b=unhealthy c=healthy d=draining e=draining, LEAVE, WAIT",
        "b=unhealthy c=unknown, LEAVE, LEAVE",
        "b=unhealthy b=healthy c=unhealthy, WAIT, WAIT",
        "b=draining c=unhealthy, LEAVE, LEAVE",
        "b=draining c=draining, LEAVE, LEAVE",
        "b=shifted c=draining, LEAVE, LEAVE",
        "c=draining, LEAVE, LEAVE"
    })
    void aHostLeavesIfHalfOfTheHostsFollowIt(String responses, Verdict inEvenSlot, Verdict inOddSlot) {
        assertThat(judge("b", responses, 2, 0)).isEqualTo(inEvenSlot);
        assertThat(judge("b", responses, 3, 0)).isEqualTo(inOddSlot);
    }

    @ParameterizedTest
    @CsvSource({
        "b=healthy, 2, 0, WAIT",
        "b=healthy, 3, 0, STAY_REGISTERED",
        "b=healthy b=healthy c=unused, 3, 0, STAY_REGISTERED",
        "b=healthy, 4, 30, WAIT",
        "b=healthy, 5, 30, STAY_REGISTERED",
        "b=healthy c=draining, 40, 0, WAIT",
        "b=healthy c=unhealthy, 40, 0, WAIT"
    })
    void theOnlyHostStaysRegistered(String atSignal, int slots, int linger, Verdict verdict) {
        assertThat(judge("b", atSignal + "/b=healthy".repeat(slots), 2, linger)).isEqualTo(verdict);
    }

    /** Slot 2 puts the healthy host first each time, as if the host's other target refused in the remaining slots. */
    @ParameterizedTest
    @CsvSource({"1, WAIT", "2, WAIT", "3, WAIT", "4, LEAVE"})
    void anUnhealthyHostWaitsUntilEveryOrderHasOccurred(int slots, Verdict verdict) {
        String response = "a=healthy b=unhealthy";

        assertThat(judge("b", response + ("/" + response).repeat(slots), 2, 0)).isEqualTo(verdict);
    }

    @Test
    void anAddressIsFoundInAnyNotation() {
        assertThat(hosts("FD00:0::5", "fd00::5=healthy").own())
                .isEqualTo(hosts("fd00::5", "fd00::5=healthy").own());
    }

    @ParameterizedTest
    @CsvSource({"i-1, 10.0.0.1", "i-1, 10.0.0.2", "i-2, 10.0.0.1", "i-2, 10.0.0.2"})
    void targetsOfBothTypesAgreeInOneOfFourSlots(String id, String address) {
        assertThat(LongStream.range(0, 4))
                .filteredOn(slot -> judge(id, "i-1=healthy i-2=healthy", slot, 0) == Verdict.LEAVE
                        && judge(address, "10.0.0.1=healthy 10.0.0.2=healthy", slot, 0) == Verdict.LEAVE)
                .hasSize(1);
    }
}
