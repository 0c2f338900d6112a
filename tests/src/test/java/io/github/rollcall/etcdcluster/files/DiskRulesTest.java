package io.github.rollcall.etcdcluster.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcdcluster.node.EtcdPaths;
import io.github.rollcall.etcdcluster.snapshot.TestDatabase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the remains of a member are never taken for an empty data directory. */
class DiskRulesTest {
    @TempDir
    private Path folder;

    private Path in(String subfolder, String name) throws IOException {
        return Files.createDirectories(folder.resolve("member").resolve(subfolder))
                .resolve(name);
    }

    private static byte[] databaseWithMember() {
        return TestDatabase.withEntry(
                1, "members", new byte[] {'4'}, "{\"id\":4,\"peerURLs\":[\"http://10.0.0.4:2380\"]}");
    }

    @Test
    void aDatabaseWithoutALogIsNoDataOnlyWithoutMembers() throws IOException {
        Files.createFile(in("wal", "0.tmp"));
        for (byte[] unused : List.of(new byte[0], TestDatabase.of(1, 1))) {
            Files.write(in("snap", "db"), unused);
            assertThat(DataDirectory.read(folder, null)).isEqualTo(DataDirectory.NO_DATA);
        }
        for (byte[] used : List.of(databaseWithMember(), new byte[] {1})) {
            Files.write(in("snap", "db"), used);
            assertThatThrownBy(() -> DataDirectory.read(folder, null)).hasMessageContaining("no write-ahead log");
        }
    }

    @Test
    void theMembersComeFromTheDatabaseIfItIsReadable() throws IOException {
        Files.write(in("wal", "0.wal"), HexFormat.of().parseHex(DataDirectoryTest.LOG));
        assertThat(DataDirectory.read(folder, null).membersOnDisk().members()).isEmpty();
        Files.write(in("snap", "db"), databaseWithMember());
        assertThat(DataDirectory.read(folder, null).membersOnDisk().members())
                .extracting(EtcdMember::id)
                .containsExactly(4L);
    }

    @Test
    void aLinkToAMissingDiskIsNotTakenForNoData() throws IOException {
        Path link = Files.createSymbolicLink(folder.resolve("data"), folder.resolve("disk"));
        assertThatThrownBy(() -> DataDirectory.read(link, null)).hasMessageContaining("broken symbolic link");
        Files.createDirectory(folder.resolve("disk"));
        assertThat(DataDirectory.read(link, null)).isEqualTo(DataDirectory.NO_DATA);
        assertThat(EtcdPaths.dataProblems(link.resolve("new/data"), null, DataDirectory.NO_DATA))
                .isEmpty();
    }
}
