package io.github.rollcall.lbmanager.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SuccessorRuleTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

    /** A number after a state is the age of a new member, in seconds. */
    @ParameterizedTest
    @CsvSource(textBlock = """
            # members without a key,          members with a key,                        staying
            IN_SERVICE IN_SERVICE,            INITIAL@5,                                 0 1
            IN_SERVICE IN_SERVICE,            ABSENT@5,                                  0 1
            IN_SERVICE IN_SERVICE,            OUT_OF_SERVICE@9000 OUT_OF_SERVICE,        0 1
            IN_SERVICE IN_SERVICE,            OUT_OF_SERVICE,                            ''
            IN_SERVICE IN_SERVICE,            IN_SERVICE,                                ''
            IN_SERVICE IN_SERVICE,            IN_SERVICE INITIAL@5,                      0
            IN_SERVICE IN_SERVICE,            IN_SERVICE INITIAL@5 OUT_OF_SERVICE@599,   0 1
            IN_SERVICE IN_SERVICE,            IN_SERVICE INITIAL@5 OUT_OF_SERVICE@600,   0
            INITIAL IN_SERVICE,               IN_SERVICE INITIAL@5,                      1
            INITIAL UNKNOWN,                  INITIAL@5,                                 0 1
            OUT_OF_SERVICE DRAINING ABSENT,   INITIAL@5,                                 ''
            """)
    void eachNewMemberKeepsAnOldOne(String old, String keyed, String staying) {
        assertThat(staying(old, keyed, Set.of())).isEqualTo(staying);
    }

    @Test
    void aMemberThatIsWaitingKeepsItsPlace() {
        assertThat(staying("IN_SERVICE IN_SERVICE", "IN_SERVICE INITIAL@5", Set.of(new Member("1", 80))))
                .isEqualTo("1");
    }

    private static String staying(String old, String keyed, Set<Member> retiring) {
        Map<Member, State> states = new HashMap<>();
        for (String state : old.split(" ", -1)) {
            states.put(new Member(String.valueOf(states.size()), 80), State.valueOf(state));
        }
        Set<Member> leaving = Set.copyOf(states.keySet());
        Map<Member, Instant> since = new HashMap<>();
        for (String word : keyed.split(" ", -1)) {
            Member member = new Member(String.valueOf(states.size()), 80);
            String[] parts = word.split("@", -1);
            states.put(member, State.valueOf(parts[0]));
            if (parts.length > 1) {
                since.put(member, NOW.minusSeconds(Long.parseLong(parts[1])));
            }
        }
        ManagedRecord record = ManagedRecord.EMPTY.withRetiring(retiring).withNewMembers(new NewMembers(since));
        return new SuccessorRule(TIMEOUT)
                        .staying(
                                leaving,
                                Sets.difference(states.keySet(), leaving),
                                record,
                                new Health.Reported(states),
                                NOW)
                        .stream()
                        .map(Member::id)
                        .sorted()
                        .collect(Collectors.joining(" "));
    }
}
