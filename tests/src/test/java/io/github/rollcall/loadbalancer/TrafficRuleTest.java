package io.github.rollcall.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.loadbalancer.internal.TrafficRule;
import io.github.rollcall.loadbalancer.internal.TrafficRule.Premise;
import io.github.rollcall.loadbalancer.internal.TrafficRule.Reading;
import io.github.rollcall.loadbalancer.internal.TrafficState;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TrafficRuleTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            healthy      |                                   |                                  | IN_SERVICE
            healthy      |                                   | DEREGISTERED LAST_DEREGISTRATION | IN_SERVICE
            healthy      |                                   | RECENT_DEREGISTRATION            | UNKNOWN
            healthy      |                                   | RECENT_REGISTRATION              | IN_SERVICE
            initial      |                                   | DEREGISTERED                     | REGISTERED
            unhealthy    |                                   | DEREGISTERED LAST_DEREGISTRATION | REGISTERED
            unavailable  |                                   |                                  | REGISTERED
            novel        |                                   | DEREGISTERED                     | UNKNOWN
            draining     |                                   | RECENT_DEREGISTRATION            | DRAINING
            unused       | Target.NotRegistered              |                                  | DRAINED
            unused       | Target.NotRegistered              | DEREGISTERED RECENT_REGISTRATION | UNKNOWN
            unused       | Target.NotInUse                   |                                  | UNUSED
            unused       | Target.NotInUse                   | DEREGISTERED                     | DRAINED
            OutOfService | Instance is in stopped state      | DEREGISTERED                     | REGISTERED
            OutOfService | Instance is in stopped state      | DEREGISTERED LAST_DEREGISTRATION | DRAINED
            OutOfService | registration is still in progress | DEREGISTERED LAST_DEREGISTRATION | REGISTERED
            (missing)    |                                   |                                  | UNKNOWN
            (missing)    |                                   | FOUND_EARLIER                    | DRAINED
            (failed)     |                                   | FOUND_EARLIER DEREGISTERED       | UNKNOWN
            """)
    void aReadingProvesOnlyWhatItsPremisesAllow(String word, String reason, String known, TrafficState expected) {
        Reading reading = switch (word) {
            case "(missing)" -> new Reading.Missing();
            case "(failed)" -> new Reading.Failed();
            default -> new Reading.Listed(MemberHealth.of(new Member("i-1", null), word, reason, null));
        };
        Set<Premise> premises = known == null
                ? Set.of()
                : Stream.of(known.split(" ")).map(Premise::valueOf).collect(Collectors.toSet());

        assertThat(TrafficRule.judge(reading, premises)).isEqualTo(expected);
    }
}
