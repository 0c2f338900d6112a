package io.github.rollcall.etcdcluster.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.etcdcluster.files.DataDirectory;
import io.github.rollcall.etcdcluster.files.DataDirectoryTest;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The states that a crash can leave on disk during a restore with a separate log directory, and what the next start does. */
class RestoreStagingTest {
    private static final byte[] LOG = HexFormat.of().parseHex(DataDirectoryTest.LOG);

    private Path data;
    private Path wal;

    @BeforeEach
    void nameDirectories(@TempDir Path folder) {
        data = folder.resolve("data");
        wal = folder.resolve("wal");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aCommittedRestoreIsCompletedAfterAnyRename(int renames) throws IOException {
        Path attempt = leftover();
        Files.createFile(attempt.resolve("committed"));
        if (renames > 0) {
            Files.move(attempt.resolve("data/member"), data.resolve("member"));
        }
        if (renames > 1) {
            Files.move(wal.resolve("rollcall-restore/attempt-1/wal/0.wal"), wal.resolve("0.wal"));
        }

        RestoreStaging.recover(data, wal);

        assertRestored();
        assertThat(data.toFile().list()).containsExactly("member");
    }

    @Test
    void aCommittedRestoreWhoseRenameFailsIsKeptForTheNextStart() throws IOException {
        Path obstacle;
        try (RestoreStaging area = RestoreStaging.open(data, wal)) {
            fill(area.dataDir(), area.walDir().orElseThrow());
            // The old folder cannot be moved aside, because a file has its new name.
            Files.createDirectories(data.resolve("member/snap"));
            Path attempt = area.dataDir().getParent();
            obstacle = Files.createFile(data.resolve("member.before-" + attempt.getFileName()));

            assertThatThrownBy(area::commit).isInstanceOf(FileSystemException.class);
        }
        Files.delete(obstacle);

        RestoreStaging.recover(data, wal);

        assertRestored();
    }

    @Test
    void anUncommittedRestoreIsDiscarded() throws IOException {
        leftover();
        assertThat(DataDirectory.read(data, wal)).isEqualTo(DataDirectory.NO_DATA);

        RestoreStaging.recover(data, wal);

        assertThat(data).isEmptyDirectory();
        assertThat(wal).isEmptyDirectory();
    }

    @Test
    void aSecondProcessLeavesARunningRestoreAlone() throws IOException {
        try (RestoreStaging area = RestoreStaging.open(data, wal)) {
            fill(area.dataDir(), area.walDir().orElseThrow());

            RestoreStaging.recover(data, wal);
            assertThatThrownBy(() -> RestoreStaging.open(data, wal)).hasMessageContaining("another etcd-aws-cluster");

            area.seal();
            area.commit();
        }
        assertRestored();
    }

    @Test
    void dataThatAppearedMeanwhileIsNeverReplaced() throws IOException {
        try (RestoreStaging area = RestoreStaging.open(data, wal)) {
            fill(area.dataDir(), area.walDir().orElseThrow());
            Files.write(wal.resolve("own.wal"), LOG);

            assertThatThrownBy(area::commit).hasMessageContaining("etcd has written to");
        }
        Files.createFile(leftover().resolve("committed"));
        RestoreStaging.recover(data, wal);

        assertThat(wal.toFile().list()).containsExactly("own.wal");
        assertThat(data).isEmptyDirectory();
    }

    @Test
    void theFolderOfAnEtcdThatNeverStartedIsKeptAside() throws IOException {
        Files.createDirectories(data.resolve("member/snap"));
        Files.createFile(leftover().resolve("committed"));

        RestoreStaging.recover(data, wal);

        assertRestored();
        assertThat(data.resolve("member.before-attempt-1/snap")).isDirectory();
    }

    private Path leftover() throws IOException {
        Path attempt = data.resolve("rollcall-restore/attempt-1");
        fill(attempt.resolve("data"), wal.resolve("rollcall-restore/attempt-1/wal"));
        return attempt;
    }

    private static void fill(Path dataDir, Path walDir) throws IOException {
        Files.writeString(
                Files.createDirectories(dataDir.resolve("member/snap")).resolve("db"), "restored");
        Files.write(Files.createDirectories(walDir).resolve("0.wal"), LOG);
    }

    private void assertRestored() {
        assertThat(DataDirectory.read(data, wal).isInitialised()).isTrue();
        assertThat(data.resolve("member/snap/db")).hasContent("restored");
        assertThat(wal.toFile().list()).containsExactly("0.wal");
    }
}
