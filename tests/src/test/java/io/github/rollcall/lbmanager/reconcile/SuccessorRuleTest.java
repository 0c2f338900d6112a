package io.github.rollcall.lbmanager.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.lbmanager.reconcile.SuccessorRule.Successors;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SuccessorRuleTest {
    private static final Member OLD = new Member("i-1", 80);
    private static final Member FIRST = new Member("i-2", 80);
    private static final Member SECOND = new Member("i-3", 80);

    /** An empty state is a member that AWS does not list. */
    @ParameterizedTest
    @CsvSource(textBlock = """
            IN_SERVICE,     INITIAL,        INITIAL,        UNKNOWN, true
            IN_SERVICE,     ,               ,               UNKNOWN, true
            IN_SERVICE,     OUT_OF_SERVICE, INITIAL,        UNKNOWN, true
            IN_SERVICE,     OUT_OF_SERVICE, OUT_OF_SERVICE, UNKNOWN, false
            IN_SERVICE,     OUT_OF_SERVICE, OUT_OF_SERVICE, NEW,     true
            IN_SERVICE,     IN_SERVICE,     INITIAL,        NEW,     false
            INITIAL,        INITIAL,        INITIAL,        NEW,     true
            UNKNOWN,        INITIAL,        INITIAL,        NEW,     true
            OUT_OF_SERVICE, INITIAL,        INITIAL,        NEW,     false
            DRAINING,       INITIAL,        INITIAL,        NEW,     false
            ,               INITIAL,        INITIAL,        NEW,     false
            """)
    void aReplacedMemberStaysWhileOnlyItMayServe(State old, State first, State second, Successors age, boolean stays) {
        List<MemberHealth> health = new ArrayList<>();
        add(health, OLD, old);
        add(health, FIRST, first);
        add(health, SECOND, second);

        assertThat(SuccessorRule.staying(Set.of(OLD), Set.of(FIRST, SECOND), age, health))
                .isEqualTo(stays ? Set.of(OLD) : Set.of());
    }

    private static void add(List<MemberHealth> health, Member member, State state) {
        if (state != null) {
            health.add(new MemberHealth(member, state, "", ""));
        }
    }
}
