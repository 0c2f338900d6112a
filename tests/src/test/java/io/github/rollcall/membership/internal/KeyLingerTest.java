package io.github.rollcall.membership.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.membership.BalancerKey;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when a daemon chooses its linger. {@code HostTrafficTest} has several targets, and Network Load Balancers. */
class KeyLingerTest {
    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
            # --linger, in a shipped unit, target,                      seconds
            ,           false,             route53/us-east-1/Z1/a.test, 0
            5,          false,             elb/us-east-1/web,           5
            ,           true,              elb/us-east-1/web,           30
            ,           true,              alb/us-east-1/api,           30
            ,           true,              route53/us-east-1/Z1/a.test, 120
            0,          true,              route53/us-east-1/Z1/a.test, 0
            """)
    void onlyAShippedUnitWithoutTheOptionLingersByItsTarget(
            Long option, boolean isInUnit, String target, long seconds) {
        KeyLinger linger = KeyLinger.ofDaemon(
                Optional.ofNullable(option).map(Duration::ofSeconds),
                isInUnit ? Map.of("ROLLCALL_HANDOVER_FILE", "/run/handover") : Map.of());

        assertThat(linger.of(BalancerKey.parse(target + "/multiple"))).hasSeconds(seconds);
    }
}
