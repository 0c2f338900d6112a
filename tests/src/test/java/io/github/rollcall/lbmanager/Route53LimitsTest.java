package io.github.rollcall.lbmanager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.lbmanager.api.DnsApi;
import io.github.rollcall.lbmanager.api.LoadBalancerApis;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.reconcile.DnsChanges;
import io.github.rollcall.lbmanager.replica.ManagerStateStore;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.membership.BalancerKey;
import io.github.rollcall.membership.internal.Propagation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.route53.model.ResourceRecordSet;

/** Tests the size limit, the TTL and the propagation delay of Route 53. */
class Route53LimitsTest extends LbManagerFixture {
    private static final String CHANGE = "ChangeResourceRecordSets";
    static final String PENDING = """
            <GetChangeResponse xmlns="https://route53.amazonaws.com/doc/2013-04-01/"><ChangeInfo><Id>/change/C1</Id>
            <Status>PENDING</Status><SubmittedAt>2026-01-01T00:00:00Z</SubmittedAt></ChangeInfo></GetChangeResponse>
            """;

    private final String zone = moto.zone("example.com");
    private final String www = "route53/us-east-1/" + zone + "/www.example.com";

    private static List<String> addresses(int network, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> "10." + network + "." + i / 250 + "." + (i % 250 + 1))
                .toList();
    }

    private List<String> listed() {
        return moto.addresses(zone, "www.example.com");
    }

    private void startWith(List<String> addresses) {
        put(www + "/multiple", addresses);
        assertThat(lbmanager("--once").run().exit()).isZero();
        deleteAll("/lbManager/");
    }

    /** moto does not enforce the limit, so the requests are checked. */
    private void assertNoSetWasTooLarge() {
        assertThat(aws.bodies(CHANGE)).isNotEmpty().allMatch(body -> body.split("<Value>", -1).length - 1 <= 400);
    }

    @Test
    void addressesThatDoNotFitTogetherAreSwappedInOneChange() {
        startWith(addresses(1, 210));
        put(www + "/multiple", addresses(2, 210));

        InProcess.Run run = lbmanager("--once").run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(listed()).containsExactlyInAnyOrderElementsOf(addresses(2, 210));
        assertThat(aws.calls(CHANGE)).isEqualTo(2);
        assertNoSetWasTooLarge();
    }

    @Test
    void aSetThatCannotFitIsFilledAndReported() {
        startWith(addresses(1, 5));
        put(www + "/multiple", addresses(2, 402));

        InProcess.Run plan = lbmanager("plan").run();
        InProcess.Run run = lbmanager("--once").run();

        for (InProcess.Run each : List.of(plan, run)) {
            assertThat(each.exit()).as("%s", each).isEqualTo(78);
            assertThat(each.err()).contains("the record set is full: Route 53 allows 400 addresses");
        }
        assertThat(listed()).hasSize(400).isSubsetOf(addresses(2, 402));
        assertNoSetWasTooLarge();
    }

    @Test
    void aSwapObeysTheGuards() {
        startWith(addresses(1, 210));
        put(www + "/multiple", addresses(2, 210));

        InProcess.Run run = lbmanager("--once", "--max-removals", "10").run();

        assertThat(run.err()).contains("held back: would remove 210");
        assertThat(listed()).hasSize(400).containsAll(addresses(1, 210));
        assertNoSetWasTooLarge();
    }

    @Test
    void anExplicitTtlIsAlsoAppliedToUnchangedRecords() {
        put(www + "/multiple", List.of("10.0.0.1", "fd00::1"));
        assertThat(lbmanager("--once", "--dns-ttl", "5m").run().exit()).isZero();
        assertThat(lbmanager("--once").run().exit()).isZero();
        assertThat(moto.recordSets(zone)).extracting(ResourceRecordSet::ttl).containsExactly(300L, 300L);

        InProcess.Run plan = lbmanager("plan", "--dns-ttl", "10s").run();
        assertThat(plan.exit()).isEqualTo(2);
        assertThat(plan.out()).isEqualTo(www + ": set TTL 10s\n");
        assertThat(lbmanager("plan", "--dns-ttl", "10s", "--json").run().out()).contains("\"ttlSeconds\": 10\n");

        assertThat(lbmanager("--once", "--dns-ttl", "10s").run().exit()).isZero();
        assertThat(lbmanager("--once", "--dns-ttl", "10s").run().exit()).isZero();
        assertThat(moto.recordSets(zone)).extracting(ResourceRecordSet::ttl).containsExactly(10L, 10L);
        assertThat(aws.calls(CHANGE)).isEqualTo(2);
    }

    @Test
    void aTtlMustBeWholeSeconds() {
        InProcess.Run run = lbmanager("--once", "--dns-ttl", "1500ms").run();

        assertThat(run.exit()).isEqualTo(64);
        assertThat(run.err()).contains("--dns-ttl").contains("whole seconds");
    }

    @Test
    void aSwitchOverWaitsForInSyncEvenAcrossARestart() {
        put(www + "/single", List.of("10.0.0.1"));
        assertThat(lbmanager("--once").run().exit()).isZero();
        aws.answer("GetChange", AwsProxy.ALWAYS, PENDING);
        put(www + "/single", List.of("10.0.0.2"));

        InProcess.Run late = lbmanager("--once", "--switch-timeout", "1s").run();

        assertThat(late.exit()).as("%s", late).isEqualTo(75);
        assertThat(listed()).containsExactlyInAnyOrder("10.0.0.1", "10.0.0.2");

        aws.heal();
        assertThat(lbmanager("--once", "--switch-timeout", "30s").run().exit()).isZero();
        assertThat(listed()).containsExactly("10.0.0.2");
    }

    @Test
    void announceIsReadyOnlyWhenTheChangeIsInSync() {
        aws.answer("GetChange", AwsProxy.ALWAYS, PENDING);
        manager();

        InProcess.Run announce = start(lbmanager("announce", www + "/multiple/10.0.0.1", "--wait"));

        await().until(() -> aws.calls("GetChange") >= 3);
        assertThat(announce.count(": ready")).isZero();
        aws.heal();
        announce.says(": ready");
    }

    @Test
    void withoutAStatusTheUsualPropagationTimeIsWaited() {
        LoadBalancerId name = LoadBalancerId.of(BalancerKey.parse(www + "/multiple"));
        AtomicLong now = new AtomicLong();
        aws.refuse("GetChange", AwsProxy.ALWAYS);
        AwsClients clients = new AwsClients(
                new AwsClients.Settings(null, aws.url(), Duration.ofSeconds(30), 0),
                new InstanceMetadataClient(Map.of("AWS_EC2_METADATA_DISABLED", "true")),
                Map.of("AWS_ACCESS_KEY_ID", "AKIAROLLCALLTEST", "AWS_SECRET_ACCESS_KEY", "test"));
        DnsApi dns = (DnsApi) new LoadBalancerApis(clients, 10, () -> {}).of(name);
        try (EtcdConnection connection = etcd.connect()) {
            DnsChanges changes =
                    new DnsChanges(new ManagerStateStore(connection, "/lbManager", UnaryOperator.identity()), now::get);
            Propagation unknownId = changes.poll(dns, name, new Propagation.Unidentified(0));
            changes.replace(dns, name, Set.of(new Member("10.0.0.1", null)), Set.of(), () -> true);
            Propagation denied = changes.poll(dns, name, unknownId);
            assertThat(unknownId).isInstanceOf(Propagation.Unidentified.class);
            assertThat(denied).isInstanceOf(Propagation.Unobservable.class);

            deleteAll("/rollcall/");
            now.set(Propagation.USUAL_TIME.toNanos());

            assertThat(List.of(changes.poll(dns, name, unknownId), changes.poll(dns, name, denied)))
                    .containsOnly(new Propagation.Presumed());
        }
    }
}
