package io.github.rollcall.lbmanager.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.etcd.EtcdState;
import io.github.rollcall.harness.InProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests when removals are suspended and resumed. */
class EtcdRestoreGuardTest {
    private static final long REVISION = 5;

    private final EtcdRestoreGuard.ClusterRecord store = new EtcdRestoreGuard.ClusterRecord() {
        private String recorded = "";

        @Override
        public String cluster() {
            return recorded;
        }

        @Override
        public void setCluster(String id) {
            recorded = id;
        }
    };

    private String cluster = "1";
    /** How old etcd's last answer is. */
    private Duration silence = Duration.ZERO;

    private long revision;

    @TempDir
    private Path folder;

    /** One run of lbmanager. */
    private EtcdRestoreGuard guard(boolean accepted) {
        return new EtcdRestoreGuard(
                store, () -> new EtcdState(cluster, revision, Instant.now().minus(silence)), folder, accepted);
    }

    private EtcdRestoreGuard started() {
        EtcdRestoreGuard guard = guard(false);
        revision = REVISION;
        guard.compareNotedRevision();
        guard.verifyClusterIdentity();
        return guard;
    }

    private void noted(String text) throws IOException {
        Files.writeString(folder.resolve("etcd-revision"), text);
    }

    @Test
    void aRevisionThatGrewByMoreThanWritesCanExplainIsAReason() throws IOException {
        noted("1 " + (REVISION - 1_000_000_000));
        assertThat(started().reason()).startsWith("the etcd cluster was replaced or restored from a backup");
    }

    @Test
    void anotherClusterIsAReasonAlsoAfterARestart() {
        started();
        cluster = "2";

        for (int i = 0; i < 2; i++) {
            String log = InProcess.logOf(() -> assertThat(started().reason())
                    .startsWith("the etcd cluster was replaced or restored from a backup")
                    .endsWith("its cluster id was 1"));
            assertThat(log).contains("removals are suspended; --accept-reset deregisters members that have no key");
        }
    }

    @Test
    void aNoteOutlastsARunThatHasNotComparedIt() throws IOException {
        started();
        noted("1 99999");
        // As at every resync, and at the end, while etcd does not answer.
        guard(false).noteRevision();

        assertThat(started().reason()).endsWith("its revision 99999");
    }

    @Test
    void acceptResetTakesTheOtherClusterForGood() {
        started();
        cluster = "2";
        EtcdRestoreGuard accepting = guard(true);
        accepting.compareNotedRevision();
        accepting.verifyClusterIdentity();
        accepting.noteRevision();

        assertThat(accepting.reason()).isNull();
        assertThat(started().reason()).isNull();
    }

    @Test
    void aResetThatIsSeenWhileItRunsLastsUntilItIsAccepted() {
        EtcdRestoreGuard running = started();
        revision = REVISION;
        running.restored("etcd's revision went back from 9 to 3");
        running.verifyClusterIdentity();

        assertThat(running.reason()).startsWith("etcd's revision went back");
        assertThat(store.cluster()).isEqualTo("reset of 1");
        assertThat(started().reason()).as("after a restart").endsWith("its cluster id was 1");

        guard(true).verifyClusterIdentity();
        assertThat(started().reason()).as("once accepted").isNull();
    }

    @Test
    void anotherClusterThanWasNotedIsOneUntilItIsAccepted() throws IOException {
        noted("7 1\n");
        assertThat(started().reason()).contains("its cluster id was 7");

        EtcdRestoreGuard accepting = guard(true);
        accepting.compareNotedRevision();
        accepting.verifyClusterIdentity();
        accepting.noteRevision();
        assertThat(started().reason()).isNull();
    }

    @Test
    void whatIsNotedIsThatOfAClusterThatIsTrusted() throws IOException {
        EtcdRestoreGuard running = started();
        running.noteRevision();
        String trusted = Files.readString(folder.resolve("etcd-revision"));
        revision++;

        running.restored("etcd's revision went back");
        running.noteRevision();

        assertThat(Files.readString(folder.resolve("etcd-revision")))
                .isEqualTo(trusted)
                .startsWith("1 ");
    }

    @Test
    void aNoteIsAsOldAsTheAnswerThatItIsOf() {
        EtcdRestoreGuard running = started();
        revision = REVISION - 10_000_000;
        silence = Duration.ofHours(1);
        running.noteRevision();
        silence = Duration.ZERO;

        assertThat(started().reason())
                .as("so many writes are possible in an hour")
                .isNull();
    }

    @Test
    void aDamagedNoteIsAWarning() throws IOException {
        noted("garbage\n");

        String log = InProcess.logOf(() -> assertThat(started().reason()).isNull());

        // One word is a cluster id that is another; its revision is not there.
        assertThat(log).contains("cannot read the saved etcd revision");
    }
}
