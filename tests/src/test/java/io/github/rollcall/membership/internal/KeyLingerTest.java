package io.github.rollcall.membership.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.loadbalancer.LoadBalancer;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.TargetGroupClient;
import io.github.rollcall.membership.BalancerKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroup;

/** Tests when a daemon chooses its linger. {@code HostTrafficTest} has several targets, and Network Load Balancers. */
class KeyLingerTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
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

    @ParameterizedTest
    @CsvSource({"TCP, 150", "HTTP, ''"})
    void theListenerLearnsOnceOfANetworkLoadBalancer(String protocol, String reported) {
        KeyLinger linger = KeyLinger.byTarget();
        BalancerKey key = BalancerKey.parse("alb/us-east-1/api/multiple");
        List<String> seconds = new ArrayList<>();
        linger.onChange(() -> seconds.add(String.valueOf(linger.of(key).toSeconds())));
        MemberSource source = linger.learningFrom(new Source(protocol));

        assertThat(source.find(key)).isPresent();
        assertThat(String.join(" ", seconds)).isEqualTo(reported);
        assertThat(source.find(key)).isPresent();

        assertThat(String.join(" ", seconds)).isEqualTo(reported);
    }

    @Test
    void theResponsesOfRoute53PassThrough() {
        BalancerKey name = BalancerKey.parse("route53/us-east-1/Z1/a.test/multiple");
        MemberSource source = KeyLinger.byTarget().learningFrom(new Source("HTTP"));

        assertThat(source.addresses(name)).contains(Source.ADDRESSES);
        assertThat(source.isInSync(name, "propagated")).isTrue();
        assertThat(source.isInSync(name, "pending")).isFalse();
    }

    /** Finds a target group with this protocol for every key. */
    private record Source(String protocol) implements MemberSource {
        static final Set<Member> ADDRESSES = Set.of(new Member("10.0.0.1", null));

        @Override
        public Optional<LoadBalancer> find(BalancerKey key) {
            TargetGroup group = TargetGroup.builder()
                    .targetGroupArn("arn:aws:elasticloadbalancing:us-east-1:123456789012:targetgroup/api/1")
                    .targetGroupName("api")
                    .targetType("instance")
                    .protocol(protocol)
                    .port(80)
                    .build();
            return Optional.of(TargetGroupClient.of(null, group, null));
        }

        @Override
        public Optional<Set<Member>> addresses(BalancerKey name) {
            return Optional.of(ADDRESSES);
        }

        @Override
        public boolean isInSync(BalancerKey name, String changeId) {
            return changeId.equals("propagated");
        }
    }
}
