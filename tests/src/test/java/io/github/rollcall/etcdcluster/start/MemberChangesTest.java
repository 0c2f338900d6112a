package io.github.rollcall.etcdcluster.start;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdMembership;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcdcluster.ClusterScene;
import io.github.rollcall.etcdcluster.group.ScalingGroup;
import io.github.rollcall.etcdcluster.group.ScalingGroupReader;
import io.github.rollcall.etcdcluster.group.ScalingGroupReaderTest;
import io.github.rollcall.etcdcluster.observe.ClusterObserver;
import io.github.rollcall.etcdcluster.observe.ClusterObserver.Purpose;
import io.github.rollcall.etcdcluster.observe.ClusterView;
import io.github.rollcall.etcdcluster.observe.Decision;
import io.github.rollcall.etcdcluster.observe.DecisionLog;
import io.github.rollcall.etcdcluster.probe.ProbeResult;
import io.github.rollcall.etcdcluster.probe.ProbeResult.Port;
import io.github.rollcall.etcdcluster.probe.ProbeResult.PortState;
import io.github.rollcall.etcdcluster.probe.Prober;
import io.github.rollcall.etcdcluster.watch.MemberUpkeep;
import io.github.rollcall.harness.EtcdProxy;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Changes of a real cluster's members, by what was observed some time before: this process may have been paused since. */
class MemberChangesTest extends ClusterScene {
    /** Its disk was attached to another instance, which may have taken over the address, too. */
    @Test
    void aMemberThatWasChangedMeanwhileStaysAsItIs() {
        try (EtcdServer etcd = EtcdServer.start();
                EtcdConnection client = etcd.connect()) {
            EtcdMembership other = client.cluster().add(url(D), true);
            EtcdMember now = other.members().stream()
                    .filter(m -> m.peerUrls().contains(url(D)))
                    .findFirst()
                    .orElseThrow();
            dataOf(now.id());
            serves(etcd, started(3, C));

            for (EtcdMember before : List.of(unstartedAt(now.id(), "http://10.9.9.9:2380"), started(now.id(), D))) {
                MemberChanges changes = new MemberChanges(new EtcdOptions(), Shutdown.byCode());
                for (ThrowingCallable change : List.<ThrowingCallable>of(
                        () -> changes.updatePeerUrl(view(A), new Decision.UpdatePeerUrl("", before)),
                        () -> changes.eject(view(A), new Decision.Eject("", before)),
                        () -> changes.replace(view(A), new Decision.Replace("", before)))) {
                    assertThatThrownBy(change)
                            .isInstanceOf(RollcallException.class)
                            .hasMessageContaining("another node has changed this member");
                }
            }

            assertThat(client.cluster().members().members()).contains(now);
        }
    }

    @Test
    void nothingIsChangedAfterAPauseSinceTheObservation() {
        Simulation clock = new Simulation();
        try (EtcdServer etcd = EtcdServer.start();
                EtcdConnection client = etcd.connect()) {
            options(
                    "--data-dir",
                    "data",
                    "--learner",
                    "--client-port",
                    "" + etcd.url().getPort(),
                    "--peer-port",
                    "" + Ports.next());
            // EC2 does not know the instance of this member, so it would be removed.
            client.cluster().add(options.urls("http", "http").peer("127.0.0.9"), true);
            ScalingGroupReader paused = new ScalingGroupReader(
                    () -> {
                        clock.sleep(Duration.ofSeconds(63));
                        return new ScalingGroupReaderTest.Scaling();
                    },
                    () -> new ScalingGroupReaderTest.Ec2(id -> "127.0.0.1"),
                    "etcd",
                    null,
                    clock::nanoTime);
            InstanceIdentity me = new InstanceIdentity(A, "127.0.0.1", "us-east-1", null);
            EtcdClusterService service =
                    new EtcdClusterService(options, new EtcdOptions(), me, paused, Duration.ZERO, clock.shutdown());
            try (MemberUpkeep upkeep = new MemberUpkeep(service)) {
                assertThatThrownBy(upkeep::removeGoneMembers).hasMessageContaining("out of date");
            }
        }
    }

    /** Without the other in its list its etcd would end. As a learner it leaves the other add its quorum. */
    @Test
    void whoIsAddedTogetherWithAnotherHasBothInItsList() {
        options("--data-dir", "data", "--learner");
        try (EtcdServer etcd = EtcdServer.start();
                EtcdConnection client = etcd.connect()) {
            serves(etcd, client.cluster().members().members().get(0));
            Shutdown addsAnother = new Shutdown(
                    System::nanoTime, (time, stopped) -> client.cluster().add(url(C), false), code -> {});

            EtcdMembership after = add(addsAnother);

            assertThat(after.members()).flatMap(EtcdMember::peerUrls).hasSize(3).contains(url(A), url(C));
        }
    }

    @Test
    void theListComesFromTheAddsOwnResponse() {
        try (EtcdServer etcd = EtcdServer.start();
                EtcdConnection client = etcd.connect()) {
            serves(etcd, client.cluster().members().members().get(0));
            Shutdown endsEtcd = new Shutdown(System::nanoTime, (time, stopped) -> etcd.kill(), code -> {});

            EtcdMembership after = add(endsEtcd);

            assertThat(after.members()).flatMap(EtcdMember::peerUrls).hasSize(2).contains(url(A));
        }
    }

    /** Its vote would be missing. */
    @Test
    void aNodeGoesOnAfterAFailedAddOnlyIfItIsListed() {
        options(
                "--data-dir",
                "data",
                "--learner",
                "--peer-timeout",
                "5s",
                "--peer-port",
                "" + Ports.next(),
                "--client-port",
                "" + Ports.next());
        try (EtcdServer etcd = EtcdServer.start();
                EtcdProxy proxy =
                        EtcdProxy.before(etcd).loseRequest("cluster/memberadd").loseAnswer("cluster/memberadd");
                Prober prober = options.prober(new EtcdOptions())) {
            ScalingGroupReader noAws = new ScalingGroupReader(null, null, "etcd", null, System::nanoTime);
            ClusterObserver observer = new ClusterObserver(
                    options, List.of(proxy.url()), null, noAws, prober, Purpose.START, new DecisionLog(A));
            ScalingGroup none = new ScalingGroup("etcd", 0, List.of(), Set.of());
            ClusterView view = observer.probed(new ClusterView(A, "127.0.0.9", data, none, options, List.of()), null);
            Shutdown shutdown = Shutdown.byCode();
            Admission admission = new Admission(observer, new MemberChanges(new EtcdOptions(), shutdown), shutdown);
            ClusterView byProxy = new ClusterView(
                    A, view.address(), data, none, options, view.probes().subList(0, 1));

            assertThatThrownBy(() -> admission.join(byProxy)).hasMessageContaining("broken off");
            assertThat(admission.join(byProxy))
                    .as("another observation follows")
                    .isEmpty();
        }
    }

    private EtcdMembership add(Shutdown shutdown) {
        return new MemberChanges(new EtcdOptions(), shutdown).add(view(A));
    }

    private void serves(EtcdServer etcd, EtcdMember member) {
        EtcdMembership list = new EtcdMembership(7, List.of(member));
        Port client = new Port(PortState.OPEN, status(member.id(), 7, true, false), list, null, null);
        probes.add(new ProbeResult(B, etcd.url().toString(), "", client, Port.unanswered(PortState.SILENT)));
    }
}
