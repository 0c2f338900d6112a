package io.github.rollcall.etcdcluster.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.EtcdLab.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a real member's database tells of its cluster while etcd is off, and what a damaged one does not. */
@Tag("etcd-files")
class MemberDatabaseTest {
    @Test
    void readsTheMembersOfARealDatabaseAndBelievesNoDamagedOne() throws IOException {
        try (EtcdLab lab = EtcdLab.cluster(3)) {
            Node node = lab.nodes().get(0);
            try (EtcdConnection client = lab.client()) {
                for (int i = 0; i < 200; i++) {
                    client.transaction().put("/filling/" + i, "v").commit();
                }
            }
            var listed = lab.membership();
            node.kill();

            DataDirectory data = DataDirectory.read(node.dataDir, null);
            assertThat(data.membersOnDisk().clusterId()).isEqualTo(listed.clusterId());
            assertThat(data.membersOnDisk().members()).containsExactlyInAnyOrderElementsOf(listed.members());

            Path db = node.dataDir.resolve("member/snap/db");
            byte[] whole = Files.readAllBytes(db);
            for (byte[] damaged : new byte[][] {
                {},
                Arrays.copyOf(whole, 100),
                Arrays.copyOf(whole, 4096),
                new byte[whole.length],
                "no database".getBytes()
            }) {
                Files.write(db, damaged);
                DataDirectory log = DataDirectory.read(node.dataDir, null);
                assertThat(log.memberId()).isEqualTo(data.memberId());
                assertThat(log.membersOnDisk().members()).isEmpty();
            }
        }
    }
}
