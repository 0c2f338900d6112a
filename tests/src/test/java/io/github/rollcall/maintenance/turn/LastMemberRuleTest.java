package io.github.rollcall.maintenance.turn;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.maintenance.turn.LastMemberRule.Verdict;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the verdict for one of two members. */
class LastMemberRuleTest {
    private static final Member LEAVING = new Member("i-1", null);
    private static final Member OTHER = new Member("i-2", null);

    @ParameterizedTest
    @CsvSource(textBlock = """
            # leaving       other           recorded as out
            IN_SERVICE,     IN_SERVICE,     false, COVERED
            IN_SERVICE,     IN_SERVICE,     true,  NOT_YET
            IN_SERVICE,     INITIAL,        false, NOT_YET
            IN_SERVICE,     OUT_OF_SERVICE, false, LAST
            IN_SERVICE,     DRAINING,       false, LAST
            IN_SERVICE,     ABSENT,         true,  LAST
            IN_SERVICE,     UNUSED,         false, LAST
            OUT_OF_SERVICE, OUT_OF_SERVICE, false, NOT_SERVING
            INITIAL,        IN_SERVICE,     true,  NOT_SERVING
            """)
    void aMemberMayLeaveIfAnotherOneServes(State leaving, State other, boolean isOtherAway, Verdict expected) {
        List<MemberHealth> listed =
                List.of(new MemberHealth(LEAVING, leaving, "", ""), new MemberHealth(OTHER, other, "", ""));

        assertThat(LastMemberRule.judge(listed, Set.of(), Set.of(LEAVING), isOtherAway ? Set.of(OTHER) : Set.of()))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"IN_SERVICE, LAST", "INITIAL, LAST", "OUT_OF_SERVICE, LAST", "UNUSED, LAST"})
    void aMemberOfAShiftedZoneCannotTakeOver(State other, Verdict expected) {
        List<MemberHealth> listed =
                List.of(new MemberHealth(LEAVING, State.IN_SERVICE, "", ""), new MemberHealth(OTHER, other, "", ""));

        assertThat(LastMemberRule.judge(listed, Set.of(OTHER), Set.of(LEAVING), Set.of()))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "IN_SERVICE, DRAINING, true",
        "IN_SERVICE, ABSENT, true",
        "IN_SERVICE, UNUSED, true",
        "IN_SERVICE, OUT_OF_SERVICE, false",
        "IN_SERVICE, UNKNOWN, false",
        "IN_SERVICE, INITIAL, false",
        "OUT_OF_SERVICE, OUT_OF_SERVICE, true",
        "OUT_OF_SERVICE, IN_SERVICE, false"
    })
    void aPartnerThatCanRecoverHasNotLeft(State before, State now, boolean expected) {
        MemberHealth own = new MemberHealth(LEAVING, State.IN_SERVICE, "", "");

        assertThat(LastMemberRule.havePartnersLeft(
                        List.of(own, new MemberHealth(OTHER, before, "", "")),
                        List.of(own, new MemberHealth(OTHER, now, "", "")),
                        Set.of(LEAVING)))
                .isEqualTo(expected);
    }
}
