package io.github.rollcall.containers;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.CheckProof;
import io.github.rollcall.harness.CheckReport;
import io.github.rollcall.harness.DockerProxy;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.IamPolicy;
import io.github.rollcall.harness.IamProxy;
import io.github.rollcall.harness.IamRequest;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.ScalingInstance;
import io.github.rollcall.harness.aws.StrictAws;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** {@code etcd-presence --check} with a real dockerd and etcd. */
class EtcdPresenceCheckTest extends EtcdPresenceScene {
    private static final String API = "alb/us-east-1/api/multiple";

    private final MetadataServer metadata = closed(MetadataServer.of("i-1", "10.0.1.7"));

    private InProcess check(String... more) {
        return etcdPresence("--all", "--label", own, "--check", "--json")
                .on(metadata)
                .args(more);
    }

    /** Each container has its own range, because other tests run containers in the same Docker. */
    private void labelled(String name, String label) {
        container(name, "-p", ownRange() + ":80", "--label", own, "--label", label);
    }

    @Test
    void aGoodSetUpPassesAndChangesNothing() {
        EtcdServer server = closed(EtcdServer.start());
        labelled(web, "rollcall.announce=" + API);
        long revision = server.revision();

        CheckReport report = CheckReport.of(check(
                        "--announce",
                        "--dns",
                        "example.com",
                        "--leave-on",
                        "spot",
                        "--endpoints",
                        server.url().toString())
                .run());

        assertThat(report.exit()).as("%s", report).isZero();
        assertThat(report.with("warning")).isEmpty();
        assertThat(report.with("not checked"))
                .extracting(CheckReport.Row::check)
                .containsExactly("targets");
        assertThat(report.row("container " + web).detail())
                .contains(API + "/i-1:" + published(web, "80"), web + ".example.com");
        assertThat(server.revision()).isEqualTo(revision);
    }

    @Test
    void aRangeThatAnUnselectedContainerSharesIsAWarning() {
        String ports = ownRange() + ":80";
        container(web, "-p", ports, "--label", own, "--label", "rollcall.announce=" + API);
        container(db, "-p", ports);

        CheckReport report = CheckReport.of(check("--announce").run());

        assertThat(report.exit()).as("%s", report).isZero();
        assertThat(report.with("warning")).extracting(CheckReport.Row::check).containsExactly("host ports");
        assertThat(report.row("host ports").detail()).contains(web).endsWith(db);
    }

    @Test
    void aReplicaThatKeepsTheSuffixOfADeploymentIsAWarning() {
        container(
                web + ".rollcall-draining",
                "--publish=" + ownRange() + ":80",
                "--label=" + own,
                "--label=com.docker.compose.project=" + own,
                "--label=com.docker.compose.service=api");

        CheckReport report = CheckReport.of(check().run());

        assertThat(report.exit()).as("%s", report).isZero();
        assertThat(report.with("warning")).extracting(CheckReport.Row::check).containsExactly("container " + web);
        assertThat(report.row("container " + web).detail()).contains("docker rename");
        assertThat(report.row("container " + web).remedy()).doesNotContain("labels");
    }

    @Test
    void everyMistakeHasItsRow() {
        labelled(web, "rollcall.80.announce:" + API);
        labelled(db, "rollcall.announce=" + API);

        CheckReport report = CheckReport.of(check("--announce", "--network", "default", "--host-ip", "192.0.2.1")
                .run());

        assertThat(report.exit()).as("%s", report).isEqualTo(78);
        assertThat(report.with("failed")).extracting(CheckReport.Row::check).containsExactly("container " + web);
        assertThat(report.with("warning"))
                .extracting(CheckReport.Row::check)
                .containsExactly("host address", "network default");
    }

    @Test
    void aLinkLocalHostAddressIsAWarningEvenIfNothingIsAnnounced() {
        CheckReport linkLocal = CheckReport.of(check("--host-ip", "169.254.3.4").run());
        CheckReport loopback = CheckReport.of(check("--host-ip", "127.0.0.1").run());

        assertThat(linkLocal.exit()).as("%s", linkLocal).isZero();
        assertThat(linkLocal.row("host address").result()).isEqualTo("warning");
        assertThat(linkLocal.row("host address").detail()).contains("other hosts cannot reach 169.254.3.4");
        assertThat(loopback.row("host address").result()).isEqualTo("ok");
    }

    @Test
    void etcdIsCheckedEvenIfDockerIsDown() {
        CheckReport report = CheckReport.of(
                check("--docker-host", "unix://" + folder.resolve("sock")).run());

        assertThat(report.exit()).as("%s", report).isEqualTo(69);
        assertThat(report.row("Docker").result()).isEqualTo("failed");
        assertThat(report.row("containers").result()).isEqualTo("not checked");
        assertThat(report.row("etcd write " + root + "/").result()).isEqualTo("ok");
    }

    @Test
    void aProxyThatDeniesTheEventsFailsTheCheck() {
        DockerProxy proxy = closed(DockerProxy.before(docker()));
        proxy.allowOnly("/containers");

        CheckReport report =
                CheckReport.of(check("--docker-host", proxy.host(), "--host-ip", "127.0.0.1", "--network", "app")
                        .run());

        assertThat(report.exit()).as("%s", report).isEqualTo(77);
        assertThat(report.with("failed")).extracting(CheckReport.Row::check).containsExactly("Docker events");
        assertThat(report.row("network app").result()).isEqualTo("not checked");
    }

    @Test
    void anEtcdUserNeedsOnlyTheLoadBalancersOfItsContainers() {
        EtcdServer guarded = closed(EtcdServer.start());
        guarded.addUser("presence", "right", root + "/", "/lbManager/alb/us-east-1/api/");
        guarded.enableAuth("root");
        InProcess check =
                check("--announce", "--endpoints", guarded.url().toString()).env("ETCDCTL_USER", "presence:right");
        labelled(web, "rollcall.announce=" + API);
        CheckReport allowed = CheckReport.of(check.run());
        labelled(db, "rollcall.announce=alb/us-east-1/other/multiple");

        CheckReport denied = CheckReport.of(check.run());

        assertThat(allowed.exit()).as("%s", allowed).isZero();
        assertThat(allowed.with("warning"))
                .extracting(CheckReport.Row::check)
                .containsExactly("etcd read /rollcall/etcd-presence/i-1/");
        assertThat(denied.exit()).isEqualTo(77);
        assertThat(denied.with("failed"))
                .hasSize(2)
                .allMatch(row -> row.check().endsWith("/lbManager/alb/us-east-1/other/multiple/")
                        && row.remedy().endsWith("#rights-in-etcd"));
    }

    @Test
    void everyActionOfThePoliciesIsTestedWhileAHookWaits() {
        StrictAws aws = closed(StrictAws.inRealTime().withoutLimits());
        Balancer api = aws.targetGroup("api").with("i-1");
        Balancer classic = aws.classic("web").with("i-1");
        aws.zone("Z1");
        ScalingInstance instance = aws.group("fleet")
                .terminationHook("drain", Duration.ofHours(1))
                .instance("i-1")
                .on(metadata)
                .launch()
                .terminate();
        IamProxy iam = closed(IamProxy.before(aws.url()))
                .answer(
                        "elasticloadbalancing:DescribeLoadBalancers",
                        request -> IamProxy.Response.error(400, "ValidationError", "not simulated"));
        labelled(
                web,
                "rollcall.announce=" + API + ",elb/us-east-1/web/multiple,route53/us-east-1/Z1/a.example.com/multiple");
        IamPolicy policy = IamPolicy.of("etcd-presence", "lifecycle-hooks")
                .with("GROUP", "fleet")
                .with("ZONE_ID", "Z1");

        List<IamRequest> requests = new CheckProof(
                        iam,
                        policy,
                        () -> List.of(
                                api.registered(),
                                classic.registered(),
                                instance.state(),
                                instance.heartbeats(),
                                instance.completions(),
                                etcd().all(root)))
                .verify(check("--announce", "--termination-hook", "drain", "--aws-timeout", "20s")
                        .aws(iam.url()));

        assertThat(requests)
                .filteredOn(IamRequest::isWrite)
                .hasSize(2)
                .noneMatch(request -> request.body().contains("i-1"));
    }

    @Test
    void aQuicTargetGroupFails() {
        StrictAws aws = closed(StrictAws.inRealTime().withoutLimits());
        aws.targetGroup("api").protocol("TCP_QUIC");
        labelled(web, "rollcall.announce=" + API);

        CheckReport report = CheckReport.of(check("--announce", "--termination-hook", "drain", "--aws-timeout", "20s")
                .aws(aws.url())
                .run());

        assertThat(report.with("failed"))
                .anyMatch(row ->
                        row.check().endsWith("api protocol") && row.detail().contains("TCP_QUIC"));
    }

    @Test
    void anotherEtcdThanThatOfTheRunningUnitIsAWarning() {
        String key = "alb/us-east-1/" + own + "/multiple";
        labelled(web, "rollcall.announce=" + key);
        labelled(db, "rollcall.announce=" + key);
        docker().docker("pause", db);
        String[] options = {"--announce", "--dns", own + ".example.com"};
        closed(etcdPresence("--all", "--label", own).args(options).on(metadata).start());
        awaitKeys(keys(web, "80"));
        String other = closed(EtcdServer.start()).url().toString();
        InProcess check = check(options).env("ROLLCALL_CHECKED_UNIT", "SERVING");

        CheckReport same = CheckReport.of(check.run());
        CheckReport moved = CheckReport.of(check.env("ETCDCTL_ENDPOINTS", other).run());

        assertThat(same.row("current keys").result()).as("%s", same).isEqualTo("ok");
        assertThat(moved.row("current keys").result()).isEqualTo("warning");
        assertThat(moved.row("current keys").detail()).contains(key + "/i-1:" + published(web, "80"));
        assertThat(moved.exit()).isZero();
    }
}
