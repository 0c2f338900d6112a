package io.github.rollcall.membership.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Cordons;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.lifecycle.internal.LeaveOutcome;
import io.github.rollcall.lifecycle.internal.Period;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.membership.MemberKey;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.internal.Wakeup;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.route53.Route53Client;
import software.amazon.awssdk.services.route53.model.ChangeAction;
import software.amazon.awssdk.services.route53.model.ResourceRecord;

/** Waits against the strict AWS on a simulated clock. */
class KeyObserverTest {
    private static final String TARGET = "alb/us-east-1/api/multiple/i-1";
    private static final String ADDRESS = "route53/eu-west-1/Z1/www.example.com/multiple/10.0.0.1";
    private static final String HEALTH = "DescribeTargetHealth";
    private static final Member ONE = new Member("i-1", null);
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private final Simulation time = new Simulation(40);
    private final StrictAws aws = new StrictAws(time);
    private final Balancer api = aws.targetGroup("api").deregistrationDelay(seconds(25));
    private final Map<String, String> changeIds = new HashMap<>();
    private final KeyObserver observer = new KeyObserver(
            new AwsMemberSource(aws.clients("host", 2)),
            (kind, name) -> Optional.ofNullable(changeIds.get(kind + " " + name)));

    private static Duration seconds(int count) {
        return Duration.ofSeconds(count);
    }

    private LeaveOutcome drain(String... keys) {
        return observer.awaitDrain(parse(keys), TIMEOUT, Period.endless(time.host()));
    }

    private static List<MemberKey> parse(String... keys) {
        return Stream.of(keys).map(MemberKey::parse).toList();
    }

    private Period tenMinutes() {
        Wakeup wakeup = new Wakeup(time.host());
        Duration end = time.elapsed().plus(TIMEOUT);
        time.after(TIMEOUT, wakeup::wake);
        return new Period(wakeup, () -> time.elapsed().compareTo(end) >= 0);
    }

    private String changeAddress(ChangeAction action) {
        return aws.client(Route53Client.class)
                .changeResourceRecordSets(r -> r.hostedZoneId("Z1")
                        .changeBatch(b -> b.changes(c -> c.action(action)
                                .resourceRecordSet(set -> set.name("www.example.com")
                                        .type("A")
                                        .ttl(60L)
                                        .resourceRecords(ResourceRecord.builder()
                                                .value("10.0.0.1")
                                                .build())))))
                .changeInfo()
                .id()
                .replace("/change/", "");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ExpiredToken", "Throttling", "ServiceUnavailable", "ValidationError"})
    void anErrorNeverEndsADrain(String code) {
        api.with("i-1");
        aws.fail(StrictAws.ANY, code, seconds(100));
        time.after(seconds(150), () -> api.deregister(ONE));

        assertThat(drain(TARGET)).isEqualTo(new LeaveOutcome.Drained());
        assertThat(time.elapsed()).isBetween(seconds(175), seconds(250));
    }

    @Test
    void anUnhealthyOrUnusedMemberIsNotDrainedWhileRegistered() {
        aws.classic("web").with("i-1").failHealthChecks("i-1");
        api.with("i-1").withoutListener();

        String log = InProcess.logOf(() -> {
            assertThat(drain("elb/us-east-1/web/multiple/i-1")).isInstanceOf(LeaveOutcome.TimedOut.class);
            assertThat(drain(TARGET)).isInstanceOf(LeaveOutcome.TimedOut.class);
        });

        assertThat(log.lines())
                .filteredOn(line -> line.contains("i-1 is still registered"))
                .hasSize(2);
    }

    @Test
    void aReadThatPredatesTheRegistrationIsNotADrain() {
        aws.lag(seconds(4));
        api.register(ONE);
        time.after(seconds(2), () -> api.deregister(ONE));

        assertThat(drain(TARGET)).isEqualTo(new LeaveOutcome.Drained());
        assertThat(api.state(ONE)).isEqualTo(Balancer.State.ABSENT);
    }

    @Test
    void everyMemberOfEveryLoadBalancerMustDrain() {
        Member first = new Member("i-1", 81);
        Member second = new Member("i-1", 82);
        api.register(first).register(second).deregister(first);
        aws.classic("web").with("i-1").deregistrationDelay(seconds(40)).deregister(ONE);
        time.after(seconds(60), () -> api.deregister(second));

        LeaveOutcome outcome = drain(
                TARGET + ":81", TARGET + ":82", "elb/us-east-1/web/multiple/i-1", "alb/us-east-1/gone/multiple/i-1");

        assertThat(outcome).as("one load balancer does not exist").isEqualTo(new LeaveOutcome.Drained());
        assertThat(time.elapsed()).isBetween(seconds(85), seconds(105));
    }

    @Test
    void deniedHealthFallsBackToTheDeregistrationDelay() {
        api.with("i-1").deregister(ONE);
        aws.deny(HEALTH);

        assertThat(drain(TARGET)).isInstanceOf(LeaveOutcome.Presumed.class);
        assertThat(time.elapsed()).isEqualTo(seconds(35));

        aws.deny("DescribeTargetGroupAttributes");
        assertThat(drain(TARGET)).isInstanceOf(LeaveOutcome.TimedOut.class);
        assertThat(observer.awaitInService(parse(TARGET), tenMinutes())).isFalse();
    }

    @Test
    void aShortDenialDoesNotEndTheWaitForARegisteredMember() {
        api.with("i-1");
        time.after(seconds(100), () -> aws.fail(HEALTH, "AccessDenied", seconds(30)));
        time.after(seconds(200), () -> api.deregister(ONE));

        assertThat(drain(TARGET)).isEqualTo(new LeaveOutcome.Drained());
        assertThat(api.state(ONE)).isEqualTo(Balancer.State.ABSENT);
    }

    @Test
    void theFallbackDoesNotCountTheTimeBeforeALateDeregistration() {
        api.with("i-1").deregistrationDelay(seconds(120));
        time.after(seconds(200), () -> api.deregister(ONE));
        time.after(seconds(260), () -> aws.deny(HEALTH));

        assertThat(drain(TARGET)).isInstanceOf(LeaveOutcome.Presumed.class);
        assertThat(time.elapsed()).isBetween(seconds(330), seconds(360));
    }

    @Test
    void anUnusedTargetIsNotInService() {
        api.with("i-1").inDisabledZone("i-1");
        time.after(seconds(100), () -> api.passHealthChecks("i-1"));

        assertThat(observer.awaitSettled(parse(TARGET), tenMinutes())).isTrue();
        assertThat(time.elapsed()).isLessThan(seconds(100));
        assertThat(observer.awaitInService(parse(TARGET), tenMinutes())).isTrue();
        assertThat(time.elapsed()).isGreaterThanOrEqualTo(seconds(100));
    }

    @Test
    void aRemovalFromRoute53WaitsForItsOwnChange() {
        String name = "route53/us-east-1/Z1/www.example.com";
        aws.zone("Z1").pendingFor(seconds(200));
        changeIds.put("ADDITION " + name, changeAddress(ChangeAction.UPSERT));
        assertThat(observer.awaitInService(parse(ADDRESS), tenMinutes())).isTrue();
        assertThat(aws.zone("Z1").served("www.example.com")).isNotEmpty();

        changeIds.put("REMOVAL " + name, changeAddress(ChangeAction.DELETE));
        assertThat(drain(ADDRESS)).isEqualTo(new LeaveOutcome.Drained());
        assertThat(aws.zone("Z1").served("www.example.com")).isEmpty();

        changeIds.remove("REMOVAL " + name);
        Duration before = time.elapsed();
        assertThat(drain(ADDRESS)).isInstanceOf(LeaveOutcome.Presumed.class);
        assertThat(time.elapsed().minus(before)).isGreaterThan(Propagation.USUAL_TIME);
    }

    @Test
    void aLongWaitCostsFewCallsAndFewerWhileAwsThrottles() {
        api.with("i-1");
        drain(TARGET);
        int calm = aws.calls(StrictAws.ANY).size();
        aws.throttle(HEALTH, TIMEOUT.multipliedBy(2));
        drain(TARGET);
        int throttled = aws.calls(StrictAws.ANY).size() - calm;

        System.out.println("calls in 10 minutes: " + calm + ", and " + throttled + " while throttled");
        assertThat(calm).isLessThanOrEqualTo(55);
        assertThat(throttled).isLessThanOrEqualTo(20);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                TARGET,
                "alb/us-east-1/ips/multiple/10.0.0.1:80",
                "elb/us-east-1/web/multiple/i-1",
                "route53/us-east-1/Z1/www.example.com/multiple/10.0.0.1"
            })
    void aCordonEndsTheWaitForReadinessButNotThatOfAHook(String key) {
        aws.classic("web");
        aws.ipTargetGroup("ips");
        aws.zone("Z1");
        aws.instance("i-1").addresses("10.0.0.1").cordon(Cordons.ofInstance());

        String log = InProcess.logOf(() -> {
            assertThat(observer.awaitSettled(parse(key), tenMinutes())).isTrue();
            assertThat(time.elapsed()).isLessThan(seconds(30));
            assertThat(observer.awaitInService(parse(key), tenMinutes())).isFalse();
        });

        assertThat(log).containsOnlyOnce(Cordons.ofInstance().describe()).doesNotContain("warning");
        assertThat(aws.calls("DescribeInstances")).hasSizeLessThan(43);
    }

    @Test
    void aCordonOfAnotherMemberEndsNoWait() {
        aws.ipTargetGroup("ips");
        aws.instance("i-1").cordon(Cordons.ofMembers(Placement.inGroup("api", "i-1", 9000)));
        aws.instance("i-2").addresses("10.0.0.1").inVpc("vpc-other").cordon(Cordons.ofInstance());

        assertThat(observer.awaitSettled(parse(TARGET), tenMinutes())).isFalse();
        assertThat(observer.awaitSettled(parse("alb/us-east-1/ips/multiple/10.0.0.1"), tenMinutes()))
                .isFalse();
    }

    @Test
    void aDeniedReadOfCordonsIsLoggedOnceAndEndsNoWait() {
        aws.deny("DescribeInstances");

        String log = InProcess.logOf(() ->
                assertThat(observer.awaitSettled(parse(TARGET), tenMinutes())).isFalse());

        assertThat(log).containsOnlyOnce("cannot check whether a cordon");
        assertThat(aws.calls("DescribeInstances")).hasSize(2);
    }

    @Test
    void aMemberThatIsRegisteredInTimeNeedsNoReadOfCordons() {
        time.after(seconds(3), () -> api.register(ONE));

        assertThat(observer.awaitSettled(parse(TARGET), tenMinutes())).isTrue();
        assertThat(aws.calls("DescribeInstances")).isEmpty();
    }

    @Test
    void aFailedReadOfCordonsIsRepeatedEveryMinuteAndLoggedOnce() {
        aws.fail("DescribeInstances", "ServiceUnavailable", Duration.ofMinutes(3));
        aws.instance("i-1").cordon(Cordons.ofInstance());

        String log = InProcess.logOf(() ->
                assertThat(observer.awaitSettled(parse(TARGET), tenMinutes())).isTrue());

        assertThat(log).containsOnlyOnce("cannot check whether a cordon");
        assertThat(time.elapsed())
                .isBetween(Duration.ofMinutes(3), Duration.ofMinutes(4).plusSeconds(30));
    }

    @Test
    void aCordonIsAlsoSeenThroughTheLinger() {
        aws.instance("i-1").cordon(Cordons.ofInstance());
        MemberSource source = KeyLinger.byTarget().learningFrom(new AwsMemberSource(aws.clients("host", 2)));

        assertThat(source.cordon(MemberKey.parse(TARGET))).contains(Cordons.ofInstance());
    }

    @Test
    void onlyAChangeWhoseStatusCannotBeRequestedHasAFixedWait() {
        List<Propagation> fixed = List.of(new Propagation.Unidentified(0), new Propagation.Unobservable(0));
        List<Propagation> over = List.of(new Propagation.Complete(), new Propagation.Presumed());
        Propagation pending = new Propagation.Pending(0, "C1");

        assertThat(fixed).allMatch(Propagation::isFixedWait).noneMatch(Propagation::isOver);
        assertThat(over).allMatch(Propagation::isOver).noneMatch(Propagation::isFixedWait);
        assertThat(over)
                .allMatch(one ->
                        one.next(Optional::empty, _ -> false, 0, Log.of("test")).equals(one));
        assertThat(pending.isOver() || pending.isFixedWait()).isFalse();
    }
}
