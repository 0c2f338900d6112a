package io.github.rollcall.etcdcluster.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.etcdcluster.ClusterScene;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What etcd 3.4.23 itself wrote, read back, and what is no data of a member. */
public class DataDirectoryTest extends ClusterScene {
    /** The beginning of the log of member {@code a}. */
    public static final String LOG = "04000000000000840804100000000000" + "1f000000000000810801" + "10edbec6b101"
            + "1a150892af8888f18da4d02810fad0b49fabd9eeeeb301" + "00";

    @TempDir
    private Path folder;

    @Test
    void theLogSaysWhoseItIs() throws IOException {
        Path wal = Files.createDirectories(folder.resolve("member/wal"));
        Files.write(
                wal.resolve("0000000000000000-0000000000000000.wal"),
                HexFormat.of().parseHex(LOG));

        DataDirectory read = DataDirectory.read(folder, null);
        assertThat(read.isInitialised()).isTrue();
        assertThat(read.memberId()).isEqualTo(2927498564491941778L);
        assertThat(read.clusterId()).isEqualTo(Long.parseUnsignedLong("b3ddbacab3ed287a", 16));
        assertThat(DataDirectory.read(folder.resolve("elsewhere"), wal).isInitialised())
                .isTrue();
    }

    /** Its first record is the checksum of the files before it. */
    @Test
    void soDoesALogThatWasBegunLater() throws IOException {
        Path wal = Files.createDirectories(folder.resolve("member/wal"));
        String rotated = "0800000000000000080410edbec6b101" + LOG.substring(32);
        Files.write(
                wal.resolve("0000000000000005-0000000000001234.wal"),
                HexFormat.of().parseHex(rotated));

        assertThat(DataDirectory.read(folder, null).memberId()).isEqualTo(2927498564491941778L);
    }

    @Test
    void absentAndEmptyDirectoriesAreNoMembers() throws IOException {
        assertThat(DataDirectory.read(folder.resolve("none"), null)).isEqualTo(DataDirectory.NO_DATA);
        // What a crash before etcd's first log leaves.
        Files.createDirectories(folder.resolve("member/snap"));
        Files.createDirectories(folder.resolve("member/wal.tmp"));
        assertThat(DataDirectory.read(folder, null)).isEqualTo(DataDirectory.NO_DATA);
    }

    /** Also to root, for whom no permission is missing. */
    @Test
    void whatCannotBeLookedIntoIsNotTakenForNoData() throws IOException {
        Path snap = Files.createDirectories(folder.resolve("member")).resolve("snap");
        Files.createSymbolicLink(snap, snap);

        assertThatThrownBy(() -> DataDirectory.read(folder, null))
                .isInstanceOfSatisfying(
                        RollcallException.class, f -> assertThat(f.exit()).isEqualTo(ExitCode.CONFIG));
    }

    @Test
    void aDamagedLogIs65AndNotTakenForNone() throws IOException {
        Path wal = Files.createDirectories(folder.resolve("member/wal"));
        Files.write(wal.resolve("0.wal"), new byte[] {1, 2, 3});

        assertThatThrownBy(() -> DataDirectory.read(folder, null))
                .isInstanceOfSatisfying(
                        RollcallException.class, f -> assertThat(f.exit()).isEqualTo(ExitCode.DATA))
                .hasMessageContaining("0.wal is damaged or is not an etcd write-ahead log")
                .hasMessageContaining(
                        "If the other members have a quorum, follow docs/etcd-recovery.md#join-as-a-new-member")
                .hasMessageContaining("docs/etcd-recovery.md");
    }
}
