package io.github.rollcall.lbmanager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.Lease;
import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.CheckReport;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.NotifySocket;
import io.github.rollcall.harness.ToolRun;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.aws.StandInAutoScaling;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.tool.Durations;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code announce} with notices and lifecycle hooks. */
class AnnounceLifecycleTest extends LbManagerFixture {
    private final String id = moto.instance().instanceId();
    private final String web = moto.classic();
    private final String key = "elb/us-east-1/" + web + "/multiple";
    private final MetadataServer metadata = MetadataServer.of(id, "10.0.0.5");
    private final StandInAutoScaling group = new StandInAutoScaling(id, metadata);

    @AfterEach
    void stopStandIns() {
        group.close();
        metadata.close();
    }

    private InProcess announce(String... options) {
        aws.with(group);
        return lbmanager("announce", key).on(metadata).args(options);
    }

    @Test
    void aNoticeWithdrawsTheKeyUntilItEnds() throws Exception {
        InProcess.Run run = start(announce("--http", http)).says(": ready");

        metadata.spotNotice("hibernate", Instant.now().plusSeconds(120));
        run.says("withdrawn reason=spot");

        assertThat(keys()).isEmpty();
        assertThat(get("/readyz")).startsWith("absent (spot)");
        assertThat(get("/status.json")).contains("Spot interruption");
        assertThat(get("/metrics")).contains("rollcall_lifecycle_absent{reason=\"spot\"} 1");

        metadata.without(MetadataServer.SPOT);
        run.says(": ready", 2);
        assertThat(keys()).containsExactly("/lbManager/" + key + "/" + id);
        assertThat(run.signal("TERM").exit()).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "single, single, false",
        "multiple, single, false",
        "single, multiple, false",
        "multiple, multiple, true"
    })
    void theEndOfANoticeDisplacesNoOtherMember(String own, String other, boolean returns) throws Exception {
        String balancer = "elb/us-east-1/" + web + "/";
        InProcess.Run run = start(
                        lbmanager("announce", balancer + own, "--http", http).on(metadata))
                .says(": ready");
        metadata.spotNotice("hibernate", Instant.now().plusSeconds(120));
        run.says("withdrawn reason=spot");
        etcd.put("/lbManager/" + balancer + other + "/i-2", "");

        metadata.without(MetadataServer.SPOT);

        await().until(() -> keys().size() == 2 || run.err().contains("another member has taken over"));
        assertThat(keys()).hasSize(returns ? 2 : 1);
        await().until(() -> get("/readyz").startsWith("another member has taken over") != returns);
        assertThat(run.signal("TERM").exit()).isZero();
    }

    /** The restore of a backup from before the switch-over leaves an older key, and no lease. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void afterALostLeaseOnlyANewerKeyHasTakenOver(boolean isNewer) {
        String folder = "elb/us-east-1/" + web + "/single";
        String rival = "/lbManager/" + folder + "/i-2";
        etcd.put(rival, "");
        InProcess.Run run =
                start(lbmanager("announce", folder, "--ttl", "6s").on(metadata)).says(": ready");
        if (isNewer) {
            etcd.put(rival, "");
        }

        try (EtcdConnection client = etcd.connect()) {
            client.all("/lbManager/" + folder + "/").stream()
                    .filter(entry -> entry.lease() != 0)
                    .forEach(entry -> Lease.revoke(client, entry.lease()));
        }

        await().until(() -> keys().size() == 2 || run.err().contains("another member has taken over"));
        assertThat(keys()).hasSize(isNewer ? 1 : 2);
    }

    @Test
    void theOnlyMemberOfClassSingleReturnsAfterANotice() {
        InProcess.Run run = start(lbmanager("announce", "elb/us-east-1/" + web + "/single")
                        .on(metadata))
                .says(": ready");
        metadata.spotNotice("hibernate", Instant.now().plusSeconds(120));
        run.says("withdrawn reason=spot");

        metadata.without(MetadataServer.SPOT);

        run.says(": ready", 2);
        assertThat(keys()).hasSize(1);
    }

    @Test
    void aStartUnderANoticeWritesNothing() {
        metadata.targetState("Warmed:Stopped");
        long revision = etcd.revision();

        InProcess.Run run = start(announce("--linger", "1h")).says("not announcing");

        assertThat(run.signal("TERM").exit()).isZero();
        assertThat(etcd.revision()).isEqualTo(revision);
    }

    @ParameterizedTest
    @CsvSource({"'', --leave-on=none", "'', --instance-id=i-2", "/i-2, --ttl=15s"})
    void noNoticeIsReadIfTheyAreOffOrTheInstanceIsNamed(String member, String option) {
        metadata.spotNotice("terminate", Instant.now().plusSeconds(120));

        start(lbmanager("announce", key + member, option).on(metadata)).says(": ready");

        assertThat(keys()).hasSize(1);
        assertThat(metadata.requests(MetadataServer.SPOT)).isZero();
    }

    @Test
    void anInstanceThatIsDetachedAtTheStartIsAnnounced() {
        metadata.targetState("Detached");

        start(announce()).says("stays in service").says(": ready");

        assertThat(keys()).hasSize(1);
    }

    @Test
    void theCheckOfTheDefaultNoticesNeedsNoGroup() {
        metadata.without(MetadataServer.TARGET_STATE);

        assertThat(CheckReport.of(announce("--check", "--json").run())
                        .row("notice scale-in")
                        .result())
                .isEqualTo("ok");
        assertThat(CheckReport.of(announce("--check", "--json", "--leave-on", "scale-in")
                                .run())
                        .row("notice scale-in")
                        .result())
                .isEqualTo("warning");
    }

    /** This is the command of the shipped unit. Only a process can be ended during its linger. */
    @ParameterizedTest
    @CsvSource({
        "alb/us-east-1/tcp, --ttl=15s, 30",
        "alb/us-east-1/tcp, --wait, 150",
        "alb/us-east-1/tcp, --termination-hook=drain, 150",
        "route53/us-east-1/Z1/a.test, --ttl=15s, 120",
        "route53/us-east-1/Z1/a.test, --linger=200s, 200"
    })
    void inTheShippedUnitTheTargetDecidesTheLinger(String target, String option, int seconds, @TempDir Path folder) {
        try (StrictAws strict = StrictAws.inRealTime().withoutLimits();
                NotifySocket systemd = new NotifySocket(folder)) {
            strict.group("web")
                    .terminationHook("drain", Duration.ofHours(1))
                    .instance(id)
                    .on(metadata);
            strict.targetGroup("tcp")
                    .protocol("TCP")
                    .healthyAfter(Duration.ZERO)
                    .register(new Member(id, 8080));
            try (ToolRunner.Run run = ToolRunner.withoutJbang("LbManager")
                    .aws(strict.url())
                    .on(metadata)
                    .env("ETCDCTL_ENDPOINTS", etcd.url().toString())
                    .env("ROLLCALL_HANDOVER_FILE", folder.resolve("handover").toString())
                    .env("NOTIFY_SOCKET", systemd.path().toString())
                    .args("announce", target + "/multiple", "--linger", "", option)
                    .start()) {
                await().untilAsserted(() ->
                        assertThat(systemd.said()).last().asString().endsWith("; ttl=15s linger=" + seconds + "s"));

                run.signal("TERM").says("lingering for=" + Durations.format(Duration.ofSeconds(seconds)));
            }
        }
    }

    @Test
    void theLaunchHookWaitsUntilTheMemberIsInService() {
        group.launchHook("ready").launch();

        start(announce("--launch-hook", "ready")).says(": ready").says("state=absent");
        assertThat(group.completions()).isEmpty();

        manager();
        await().until(() -> group.completions().size() == 1);
        assertThat(moto.members(web)).containsExactly(id);
    }

    @Test
    void theTerminationHookWaitsForTheDrainAndTheLinger() {
        group.terminationHook("drain").launch();
        InProcess.Run run =
                start(announce("--termination-hook", "drain", "--linger", "1s")).says(": ready");
        assertThat(lbmanager("--once").run().exit()).isZero();

        group.terminate();
        run.says("withdrawn reason=scale-in").says("state=\"in service\"");
        assertThat(group.completions()).isEmpty();

        assertThat(lbmanager("--once").run().exit()).isZero();
        await().until(() -> group.completions().size() == 1);
        assertThat(run.err()).containsOnlyOnce("lingering");
        assertThat(run.isAlive()).isTrue();
    }

    @Test
    void aRetiredTargetGroupDoesNotHoldTheHook() {
        group.terminationHook("drain").launch();
        aws.with(group);

        try (ToolRun run = InProcess.script("LbManager")
                .aws(aws.url())
                .on(metadata)
                .env("ETCDCTL_ENDPOINTS", etcd.url().toString())
                .args("announce", "alb/us-east-1/retired/multiple", "--termination-hook", "drain")
                .start()) {
            run.awaitSaid(": ready", 1);
            group.terminate();

            await().until(() -> group.completions().size() == 1);
        }
    }

    @Test
    void aRestartResumesAndTheDrainTimeoutEndsTheWait() {
        moto.elb.registerInstancesWithLoadBalancer(r -> r.loadBalancerName(web).instances(i -> i.instanceId(id)));
        group.terminationHook("drain").launch().terminate();

        start(announce("--termination-hook", "drain", "--drain-timeout", "1s"))
                .says("not drained after --drain-timeout");

        await().until(() -> group.completions().size() == 1);
        assertThat(keys()).isEmpty();
    }

    @Test
    void anErrorIsNotTakenForADrain() {
        moto.elb.registerInstancesWithLoadBalancer(r -> r.loadBalancerName(web).instances(i -> i.instanceId(id)));
        group.terminationHook("drain").launch().terminate();
        aws.error("DescribeInstanceHealth", AwsProxy.ALWAYS, 403, "ExpiredToken", "The security token is expired");

        InProcess.Run run = start(announce("--termination-hook", "drain")).says("ExpiredToken");
        aws.heal();
        aws.with(group);
        run.says("state=\"in service\"");

        assertThat(group.completions()).isEmpty();
        moto.elb.deregisterInstancesFromLoadBalancer(
                r -> r.loadBalancerName(web).instances(i -> i.instanceId(id)));
        await().until(() -> group.completions().size() == 1);
        assertThat(run.err()).contains(": drained");
    }

    @Test
    void aRoute53DrainWaitsForInSync() {
        String name = "route53/us-east-1/" + moto.zone("example.com") + "/www.example.com";
        group.terminationHook("drain").launch();
        aws.with(group).answer("GetChange", AwsProxy.ALWAYS, Route53LimitsTest.PENDING);
        manager();
        InProcess.Run run = start(lbmanager("announce", name + "/multiple", "--termination-hook", "drain")
                .on(metadata));
        await().until(() ->
                !etcd.all("/rollcall/lbmanager/lbManager/dns-change/").isEmpty());

        group.terminate();

        await().until(() -> aws.calls("GetChange") >= 2
                && etcd.all("/rollcall/lbmanager/lbManager/managed/").isEmpty());
        assertThat(group.completions()).isEmpty();
        assertThat(etcd.all("/rollcall/lbmanager/lbManager/dns-removal/")).hasSize(1);
        aws.heal();
        aws.with(group);
        await().until(() -> group.completions().size() == 1);
        assertThat(run.err()).contains(": drained").doesNotContain("could not confirm");
    }

    @Test
    void anUnusedMemberIsReadyButDoesNotCompleteTheLaunchHook() {
        group.launchHook("ready").launch();
        String unused =
                "Instance is in the EC2 Availability Zone for which LoadBalancer is not configured to route traffic to.";
        aws.answer(
                "DescribeInstanceHealth", AwsProxy.ALWAYS, AwsProxy.instanceHealth(id, "OutOfService", "ELB", unused));

        InProcess.Run run = start(announce("--launch-hook", "ready", "--wait")).says(": ready");
        int calls = aws.calls("DescribeInstanceHealth");
        await().until(() -> aws.calls("DescribeInstanceHealth") >= calls + 2);

        assertThat(group.completions()).isEmpty();
        assertThat(run.err()).contains("receives no traffic");
    }

    @Test
    void aNoticeDuringAStopStillWaitsForTheDrain() {
        moto.elb.registerInstancesWithLoadBalancer(r -> r.loadBalancerName(web).instances(i -> i.instanceId(id)));
        group.terminationHook("drain").launch();
        InProcess.Run run =
                start(announce("--termination-hook", "drain", "--linger", "8s")).says(": ready");

        run.signal("TERM").says("lingering");
        group.terminate();

        await().until(() -> !run.isAlive() || run.count("state=\"in service\"") > 0);
        assertThat(group.completions()).isEmpty();
    }

    @Test
    void aDryRunReportsAMissingHook() {
        group.launch();

        InProcess.Run run = announce("--dry-run", "--launch-hook", "absent").run();

        assertThat(run.exit()).as("%s", run).isEqualTo(78);
    }

    @Test
    void aKeyMayBeGivenWithItsPath() {
        InProcess.Run run = lbmanager("announce", "/lbManager/" + key, "--dry-run")
                .on(metadata)
                .run();

        assertThat(run.out()).isEqualTo("would put /lbManager/" + key + "/" + id + "\n");
    }

    @ParameterizedTest
    @CsvSource({
        "elb/us-east-1a/web/multiple/i-1, Availability Zone of us-east-1",
        "route53/us-east-1//hostedzone/Z1/www.example.com/multiple/10.0.0.5, without /hostedzone/",
        "route53/us-east-1/hostedzone/Z1/www.example.com/multiple, without /hostedzone/"
    })
    void aCommonMistakeInTheKeyIsExplained(String mistake, String explanation) {
        InProcess.Run run =
                lbmanager("announce", mistake, "--dry-run").on(metadata).run();

        assertThat(run.exit()).isEqualTo(64);
        assertThat(run.err()).contains(explanation);
    }
}
