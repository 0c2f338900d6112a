package io.github.rollcall.etcdcluster.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.Ec2Reader;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcdcluster.ClusterScene;
import io.github.rollcall.etcdcluster.group.ScalingGroupReader;
import io.github.rollcall.etcdcluster.start.EtcdClusterService;
import io.github.rollcall.etcdcluster.watch.MemberUpkeep.Departure;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.EtcdLab.Node;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.tool.Shutdown;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** The membership tasks of a daemon, on a real cluster. */
public class MemberUpkeepTest extends ClusterScene {
    private final AtomicInteger awsCalls = new AtomicInteger();

    @Test
    void aMemberIsRemovedOnlyWhenItsInstanceIsGone() {
        try (EtcdLab lab = EtcdLab.cluster(3);
                MemberUpkeep upkeep = upkeep(lab, lab.nodes().get(0))) {
            List<Node> nodes = lab.nodes();
            assertThat(upkeep.localClientUrl())
                    .isEqualTo(URI.create(nodes.get(0).clientUrl()));
            assertThat(upkeep.hasData()).isTrue();
            assertThat(upkeep.removeGoneMembers()).isEmpty();
            assertThat(awsCalls).hasValue(0);

            nodes.get(2).kill();
            lab.awaitQuorum();
            assertThat(upkeep.removeGoneMembers()).isEmpty();
            assertThatThrownBy(upkeep::leave).hasMessageContaining("would not have a quorum");

            lab.retire(nodes.get(2));
            // etcd rejects membership changes for five seconds after a start.
            List<EtcdMember> removed =
                    Awaitility.await().ignoreExceptions().until(upkeep::removeGoneMembers, gone -> !gone.isEmpty());

            assertThat(removed).extracting(EtcdMember::name).containsExactly(nodes.get(2).id);
            assertThat(lab.members()).hasSize(2);
            assertThat(upkeep.servingEndpoints()).hasSize(2);
            assertThat(upkeep.desiredCapacity()).isEqualTo(2);
        }
    }

    @Test
    void onlyAMemberThatDoesNotServeLeavesOutOfTurn() {
        try (EtcdLab lab = EtcdLab.cluster(3);
                MemberUpkeep upkeep = upkeep(lab, lab.nodes().get(0))) {
            Awaitility.await()
                    .untilAsserted(() -> assertThat(upkeep.servingEndpoints()).hasSize(3));
            assertThatThrownBy(upkeep::leaveUnlessServing).hasMessageContaining("has to wait for its turn");
            assertThat(lab.members()).hasSize(3);

            lab.nodes().get(0).kill();
            lab.awaitQuorum();

            // etcd rejects membership changes for five seconds after a start.
            Awaitility.await()
                    .ignoreExceptions()
                    .until(upkeep::leaveUnlessServing, result -> result != Departure.LAST_MEMBER);
            assertThat(lab.members()).hasSize(2);
        }
    }

    @Test
    void theLastMemberStays() {
        try (EtcdLab lab = EtcdLab.cluster(1);
                MemberUpkeep member = upkeep(lab, lab.nodes().get(0));
                MemberUpkeep newcomer = upkeep(lab, lab.scale(2).get(0))) {
            assertThat(member.leave()).isEqualTo(Departure.LAST_MEMBER);
            assertThat(newcomer.leave()).isEqualTo(Departure.NOT_A_MEMBER);
        }
    }

    /** Returns the tasks of a node, also for the tests of the daemon. */
    public MemberUpkeep upkeep(EtcdLab lab, Node node) {
        options(lab.options(node.dataDir).toArray(String[]::new));
        ScalingGroupReader groups = new ScalingGroupReader(
                () -> {
                    awsCalls.incrementAndGet();
                    return Moto.shared().scaling;
                },
                () -> Ec2Reader.of(new AwsClients(
                        new AwsClients.Settings("us-east-1", Moto.shared().url(), Duration.ofMinutes(1), 3),
                        new InstanceMetadataClient(Map.of()),
                        Map.of())),
                lab.group,
                node.id,
                System::nanoTime);
        InstanceIdentity me = new InstanceIdentity(node.id, node.address, Moto.REGION, null);
        return new MemberUpkeep(
                new EtcdClusterService(options, new EtcdOptions(), me, groups, Duration.ZERO, Shutdown.byCode()));
    }
}
