package io.github.rollcall.etcdcluster.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.process.ChangeHistory;
import java.net.URI;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

class MemberCareTest {
    @Test
    void aFailedHealthCheckDoesNotBypassTheLeaveLock() {
        try (EtcdLab lab = EtcdLab.cluster(3)) {
            EtcdLab.Node node = lab.nodes().get(0);
            InstanceIdentity me = new InstanceIdentity(node.id, node.address, Moto.REGION, null);
            // The health check fails at the discard port, although the member serves.
            try (MemberUpkeep members = new MemberUpkeepTest().upkeep(lab, node);
                    LocalMember local = new LocalMember(new EtcdOptions(), URI.create("http://127.0.0.1:9"), me)) {
                Awaitility.await()
                        .ignoreExceptions()
                        .until(() -> members.servingEndpoints().size() == 3);
                MemberCare care = new MemberCare(
                        members, local, new LeaveLock(node.etcd()), Optional.empty(), new ChangeHistory());

                String log = InProcess.logOf(() -> assertThat(care.leave()).isEqualTo(TerminationPlan.Attempt.FAILED));

                assertThat(log).contains("has to wait for its turn");
                assertThat(lab.members()).hasSize(3);
            }
        }
    }
}
