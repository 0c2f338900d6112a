package io.github.rollcall.harness.aws;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.loadbalancer.ClassicLoadBalancer;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.loadbalancer.TargetGroupClient;
import io.github.rollcall.tool.Shutdown;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import software.amazon.awssdk.services.route53.model.Change;
import software.amazon.awssdk.services.route53.model.ChangeAction;
import software.amazon.awssdk.services.route53.model.ChangeInfo;
import software.amazon.awssdk.services.route53.model.ChangeStatus;
import software.amazon.awssdk.services.route53.model.ResourceRecord;
import software.amazon.awssdk.services.route53.model.ResourceRecordSet;

/**
 * The stand-in's assumptions that can be checked without an instance or a load balancer. The tests run against the
 * stand-in, or against the caller's own account if the system property {@code rollcall.aws} is {@code true}.
 * {@link StrictAwsTest} states the other assumptions.
 */
@Tag("aws")
@Execution(ExecutionMode.SAME_THREAD)
class AwsContractTest {
    private static final String NO_INSTANCE = "i-00000000000000000";
    private static final Duration POLL = Duration.ofSeconds(3);
    private static final AtomicLong standInTime = new AtomicLong();

    private static StrictAws standIn;
    private static ContractRun run;
    private static ContractAccount account;

    @BeforeAll
    static void createResources() {
        if (ContractRun.usesCallersAccount()) {
            run = ContractRun.inCallersAccount();
        } else {
            // Each request takes a little time, so that the request limits are not reached.
            standIn = new StrictAws(standInTime::get, time -> {}, new Random(1))
                    .lag(Duration.ofSeconds(4))
                    .afterEachCall(call -> standInTime.addAndGet(250_000_000));
            run = ContractRun.inStandIn(standIn.url(), Moto.shared().url());
        }
        account = new ContractAccount(run);
        account.createAll();
    }

    @AfterAll
    static void removeResources() {
        try (StrictAws closed = standIn) {
            run.close();
            if (closed != null) {
                assertThat(closed.targetGroups.groups).isEmpty();
                assertThat(closed.route53.zones).isEmpty();
                assertThat(closed.scaling.groups).isEmpty();
            }
        }
    }

    private static void within(Duration limit, BooleanSupplier condition) {
        for (Duration waited = Duration.ZERO; !condition.getAsBoolean(); waited = waited.plus(POLL)) {
            assertThat(waited).as("the time until AWS shows the change").isLessThan(limit);
            if (standIn == null) {
                Shutdown.byCode().sleep(POLL);
            } else {
                standInTime.addAndGet(POLL.toNanos());
            }
        }
    }

    private static void failsWith(String code, String message, ThrowingCallable call) {
        assertThatThrownBy(call)
                .hasMessageContaining(message)
                .extracting(AwsErrors::code)
                .isEqualTo(code);
    }

    private static TargetGroupClient group() {
        return TargetGroupClient.find(account.clients, TargetGroupClient.Ref.parse(account.name));
    }

    @Test
    void deregisteringAnAbsentTargetSucceeds() {
        String address = account.address(0);
        account.elb()
                .deregisterTargets(r -> r.targetGroupArn(account.targetGroupArn).targets(target -> target.id(address)));

        var rows = account.elb()
                .describeTargetHealth(
                        r -> r.targetGroupArn(account.targetGroupArn).targets(target -> target.id(address)))
                .targetHealthDescriptions();

        assertThat(rows).hasSize(1);
        assertThat(rows.get(0).targetHealth().stateAsString()).isEqualTo("unused");
        assertThat(rows.get(0).targetHealth().reasonAsString()).isEqualTo("Target.NotRegistered");
    }

    @Test
    void aTargetIsUnusedWithoutAListenerAndIsVisibleWithinTenSeconds() {
        TargetGroupClient group = group();
        Member member = new Member(account.address(1), null);

        group.register(List.of(member));

        within(Duration.ofSeconds(10), () -> group.health(member).isRegistered());
        assertThat(group.health(member).words()).startsWith("unused Target.NotInUse");
    }

    @Test
    void eachPortIsARegistrationOfItsOwn() {
        TargetGroupClient group = group();
        Member first = new Member(account.address(2), 8080);
        Member second = new Member(account.address(2), 9090);
        group.register(List.of(first, second));
        within(
                Duration.ofMinutes(1),
                () -> group.health().stream().map(MemberHealth::member).toList().containsAll(List.of(first, second)));

        group.deregister(List.of(new Member(first.id(), null)));

        within(Duration.ofMinutes(1), () -> !group.health(first).isRegistered());
        assertThat(group.health(second).state()).isEqualTo(State.UNUSED);
    }

    @Test
    void theDefaultDeregistrationDelayIsFiveMinutes() {
        assertThat(group().drainTime()).contains(Duration.ofMinutes(5));
    }

    @Test
    void missingLoadBalancersHaveTheirOwnErrorCodes() {
        String missing = account.name + "-missing";
        failsWith("TargetGroupNotFound", "", () -> account.elb().describeTargetGroups(r -> r.names(missing)));
        failsWith(
                "LoadBalancerNotFound",
                "",
                () -> ClassicLoadBalancer.named(account.clients, missing).health());
    }

    @Test
    void autoScalingOmitsUnknownInstancesAndGroups() {
        assertThat(account.scaling()
                        .describeAutoScalingInstances(r -> r.instanceIds(NO_INSTANCE))
                        .autoScalingInstances())
                .isEmpty();
        assertThat(account.scaling()
                        .describeAutoScalingGroups(r -> r.autoScalingGroupNames(account.name + "-missing"))
                        .autoScalingGroups())
                .isEmpty();
    }

    @Test
    void aHookWithoutAWaitingInstanceHasNoActiveAction() {
        String token = UUID.randomUUID().toString();
        failsWith(
                "ValidationError",
                "No active Lifecycle Action",
                () -> account.scaling()
                        .completeLifecycleAction(r -> r.autoScalingGroupName(account.name)
                                .lifecycleHookName(ContractAccount.HOOK)
                                .lifecycleActionToken(token)
                                .lifecycleActionResult("CONTINUE")));
        failsWith(
                "ValidationError",
                "No active Lifecycle Action",
                () -> account.scaling()
                        .recordLifecycleActionHeartbeat(r -> r.autoScalingGroupName(account.name)
                                .lifecycleHookName(ContractAccount.HOOK)
                                .instanceId(NO_INSTANCE)));
        assertThat(account.scaling()
                        .describeLifecycleHooks(r -> r.autoScalingGroupName(account.name))
                        .lifecycleHooks())
                .singleElement()
                .satisfies(hook -> assertThat(hook.heartbeatTimeout()).isEqualTo(3_600));
    }

    @Test
    void aDnsChangeIsListedImmediatelyAndIsPendingAtFirst() {
        ChangeInfo change = change(record(ChangeAction.CREATE, "*.Pending", "10.0.0.1"));

        assertThat(change.status()).isEqualTo(ChangeStatus.PENDING);
        assertThat(account.records())
                .extracting(ResourceRecordSet::name)
                .contains("\\052.pending." + account.domain + ".");
        within(
                Duration.ofMinutes(3),
                () -> account.route53()
                                .getChange(r -> r.id(change.id()))
                                .changeInfo()
                                .status()
                        == ChangeStatus.INSYNC);
    }

    @Test
    void aBatchIsAtomicAndADeletionNeedsTheExactValues() {
        change(record(ChangeAction.CREATE, "old", "10.0.0.1", "10.0.0.2"));

        failsWith(
                "InvalidChangeBatch",
                "do not match",
                () -> change(
                        record(ChangeAction.CREATE, "new", "10.0.0.3"),
                        record(ChangeAction.DELETE, "old", "10.0.0.1")));
        failsWith("InvalidChangeBatch", "not found", () -> change(record(ChangeAction.DELETE, "new", "10.0.0.3")));
    }

    private static ChangeInfo change(Change... changes) {
        return account.route53()
                .changeResourceRecordSets(r -> r.hostedZoneId(account.zoneId).changeBatch(b -> b.changes(changes)))
                .changeInfo();
    }

    private static Change record(ChangeAction action, String label, String... addresses) {
        List<ResourceRecord> values = Stream.of(addresses)
                .map(address -> ResourceRecord.builder().value(address).build())
                .toList();
        return Change.builder()
                .action(action)
                .resourceRecordSet(set -> set.name(label + "." + account.domain)
                        .type("A")
                        .ttl(60L)
                        .resourceRecords(values))
                .build();
    }
}
