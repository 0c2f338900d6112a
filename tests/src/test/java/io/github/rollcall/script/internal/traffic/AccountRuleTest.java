package io.github.rollcall.script.internal.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.script.internal.traffic.AccountRule.Fact;
import io.github.rollcall.script.internal.traffic.AccountRule.Verdict;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which facts show the account of a record. */
class AccountRuleTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
            OURS,    SAME_KEY
            OURS,    ARN_OF_SAME_ACCOUNT
            OURS,    SHARED_MEMBER
            OURS,    EC2_LISTS_INSTANCE
            OURS,    EC2_THROTTLED BALANCER_KNOWS_INSTANCE
            OURS,    EC2_UNAVAILABLE BALANCER_KNOWS_INSTANCE
            FOREIGN, NO_SUCH_BALANCER
            FOREIGN, ARN_OF_OTHER_ACCOUNT
            FOREIGN, EC2_LACKS_INSTANCE
            UNKNOWN, ''
            UNKNOWN, ARN_LOOKUP_FAILED
            UNKNOWN, EC2_THROTTLED
            UNKNOWN, EC2_UNAVAILABLE

            UNKNOWN, SAME_PROFILE
            OURS,    SAME_PROFILE ARN_LOOKUP_FAILED
            OURS,    SAME_PROFILE EC2_THROTTLED
            OURS,    SAME_PROFILE EC2_UNAVAILABLE
            FOREIGN, SAME_PROFILE ARN_LOOKUP_FAILED NO_SUCH_BALANCER
            FOREIGN, SAME_PROFILE ARN_OF_OTHER_ACCOUNT
            FOREIGN, SAME_PROFILE EC2_LACKS_INSTANCE

            UNKNOWN, EARLIER_RELEASE
            UNKNOWN, EARLIER_RELEASE ARN_LOOKUP_FAILED
            UNKNOWN, EARLIER_RELEASE EC2_THROTTLED
            OURS,    EARLIER_RELEASE EC2_UNAVAILABLE
            FOREIGN, EARLIER_RELEASE EC2_LACKS_INSTANCE
            """)
    void theFactsDecide(Verdict expected, String names) {
        Set<Fact> facts = Stream.of(names.split(" ", -1))
                .filter(name -> !name.isEmpty())
                .map(Fact::valueOf)
                .collect(Collectors.toSet());

        assertThat(AccountRule.decide(facts)).isEqualTo(expected);
    }
}
