package io.github.rollcall.lbmanager.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.lbmanager.ChangeRules;
import io.github.rollcall.loadbalancer.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * Tests how changes, the resync and the polls of health share {@code --aws-rate}, on a simulated clock. The simulated watch reports a key
 * within 250 ms.
 */
class RequestSharesTest {
    private static final Duration PROMPTLY = Duration.ofMillis(500);
    private static final Duration BETWEEN_KEYS = Duration.ofMillis(200);
    private static final int GROUPS = 200;
    private static final String OLD = "i-a";
    private static final String NEW = "i-b";

    private final InProcess.Recording discardedLog = new InProcess.Recording();

    @AutoClose
    private final Simulation time = new Simulation(1);

    private final StrictAws aws = new StrictAws(time).withoutLimits();
    private final SimulatedEtcd etcd = new SimulatedEtcd(time);
    private final Balancer other = aws.targetGroup("other");
    private final List<Balancer> groups = new ArrayList<>();

    @AfterEach
    void stopRecording() {
        discardedLog.close();
    }

    private static String key(String type, String name, String member) {
        return type + "/us-east-1/" + name + "/multiple/" + member;
    }

    private void start() {
        etcd.hasLeases = false;
        ChangeRules rules = new ChangeRules(ChangeRules.Policy.KEEP_EXISTING, 0, "100%", Duration.ofMinutes(10), false);
        var _ = Replica.withRequestLimit(time, etcd, aws, rules);
        time.sleep(Duration.ofSeconds(110));
    }

    private Duration timeUntil(BooleanSupplier condition) {
        Duration start = time.elapsed();
        while (!condition.getAsBoolean() && time.elapsed().minus(start).toMinutes() < 5) {
            time.sleep(Duration.ofMillis(50));
        }
        return time.elapsed().minus(start);
    }

    /** Replaces the keys of all groups within 40 seconds. The new members fail their health checks. */
    private void replaceAllKeys() {
        for (int n = 0; n < GROUPS; n++) {
            groups.add(aws.targetGroup("g" + n).with(OLD).failHealthChecks(NEW));
            etcd.put(key("alb", "g" + n, OLD));
        }
        IntStream.range(0, 4).mapToObj(n -> "i-" + n).forEach(id -> {
            other.with(id);
            etcd.put(key("alb", "other", id));
        });
        start();
        for (int n = 0; n < GROUPS; n++) {
            etcd.transaction(List.of(key("alb", "g" + n, NEW)), List.of(key("alb", "g" + n, OLD)));
            time.sleep(BETWEEN_KEYS);
        }
    }

    @Test
    void aDeregistrationElsewhereDoesNotWaitForThePolls() {
        replaceAllKeys();

        for (String id : List.of("i-0", "i-1", "i-2")) {
            etcd.delete(key("alb", "other", id));
            assertThat(timeUntil(() -> !other.state(id).isRegistered())).isLessThan(PROMPTLY);
            time.sleep(Duration.ofSeconds(15));
        }
        assertThat(groups).allSatisfy(group -> assertThat(group.registered()).hasSize(2));
    }

    @Test
    void theResyncAndThePollsBothProceed() {
        replaceAllKeys();

        other.deregister(new Member("i-0", null));
        groups.getFirst().passHealthChecks(NEW);

        assertThat(timeUntil(() -> groups.getFirst().registered().size() == 1)).isLessThan(Duration.ofMinutes(1));
        assertThat(timeUntil(() -> other.state("i-0").isRegistered())).isLessThan(Duration.ofMinutes(3));
    }

    @Test
    void thePollsSlowDownWhileNothingChanges() {
        Balancer group = aws.targetGroup("api").with(OLD).failHealthChecks(NEW);
        etcd.put(key("alb", "api", OLD));
        start();
        etcd.transaction(List.of(key("alb", "api", NEW)), List.of(key("alb", "api", OLD)));
        time.sleep(Duration.ofMinutes(15));

        int before = aws.calls("DescribeTargetHealth").size();
        time.sleep(Duration.ofMinutes(10));
        assertThat(aws.calls("DescribeTargetHealth").size() - before)
                .as("one resync and at most two polls per minute")
                .isLessThanOrEqualTo(30);

        group.passHealthChecks(NEW);
        assertThat(timeUntil(() -> group.registered().size() == 1)).isLessThan(Duration.ofSeconds(61));
    }

    @Test
    void aNewKeyDoesNotWaitForTheHealthOfOtherNewMembers() {
        List<Balancer> classics = new ArrayList<>();
        for (int n = 0; n < GROUPS; n++) {
            classics.add(aws.classic("c" + n).healthyAfter(Duration.ZERO).with(OLD));
            etcd.put(key("elb", "c" + n, OLD));
        }
        start();
        // The next resync then finds about 140 load balancers with a new member.
        time.sleep(Duration.ofSeconds(35));

        for (int n = 0; n < GROUPS; n++) {
            Balancer classic = classics.get(n);
            etcd.put(key("elb", "c" + n, NEW));
            Duration latency = timeUntil(() -> classic.state(NEW).isRegistered());
            assertThat(latency).isLessThan(PROMPTLY);
        }
        time.sleep(Duration.ofMinutes(2));
        assertThat(etcd.managed.values())
                .allSatisfy(record -> assertThat(record.newMembers().since()).isEmpty());
    }
}
