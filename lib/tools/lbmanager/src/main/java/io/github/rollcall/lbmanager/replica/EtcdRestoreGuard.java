package io.github.rollcall.lbmanager.replica;

import io.github.rollcall.etcd.EtcdState;
import io.github.rollcall.lbmanager.keys.ManagerRemedies;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.internal.StateFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.function.Supplier;

/**
 * Whether removals are suspended because etcd is another cluster than it was, or was restored to an earlier state: keys
 * that are missing then may never have been deleted. An operator resumes them with {@code --accept-reset}.
 *
 * <p>It is found out in three ways: by what is seen of etcd while this runs; by the cluster id that etcd itself holds;
 * and where systemd gives the service a folder, by the id and the revision that were noted there, for of all that is in
 * etcd a restored one has an earlier state, too. Thread-safe.
 */
public final class EtcdRestoreGuard {
    /** The record in etcd of the cluster that removals are made for. */
    public interface ClusterRecord {
        /** Returns the recorded value, or an empty string if there is none. */
        String cluster();

        void setCluster(String id);
    }

    /** Before a cluster's id in etcd: its reset is not accepted yet. */
    private static final String RESET_OF = "reset of ";

    public static final String FILE = "etcd-revision";
    private static final String ANOTHER =
            "the etcd cluster was replaced or restored from a backup (--accept-reset): its cluster id was ";

    private final Log log = Log.of("lbmanager");
    private final ClusterRecord store;
    private final Supplier<EtcdState> etcd;
    private final Path folder;
    private final boolean accepted;
    private volatile String reason;
    /** Whether there is no use any more for what was noted before. */
    private volatile boolean isCompared;

    /** @param etcd as of its last answer @param folder where to note that, or null */
    public EtcdRestoreGuard(ClusterRecord store, Supplier<EtcdState> etcd, Path folder, boolean accepted) {
        this.store = store;
        this.etcd = etcd;
        this.folder = folder;
        this.accepted = accepted;
    }

    /** Why removals are suspended, or null. */
    public String reason() {
        return reason;
    }

    /** Why removals are suspended where etcd holds this cluster id, or null. @param before empty where it holds none */
    public static String reason(String before, String now) {
        return before.isEmpty() || before.equals(now) ? null : ANOTHER + before.replace(RESET_OF, "");
    }

    /** Without effect where the operator accepts it. */
    public synchronized void restored(String why) {
        if (!accepted) {
            reason = why;
            log.error(reason + "; removals are suspended; " + ManagerRemedies.RESET);
        }
    }

    /** Compares etcd's cluster with the one that removals are made for, and writes down whether they are for this one. */
    public synchronized void verifyClusterIdentity() {
        String before = store.cluster();
        String now = etcd.get().cluster();
        if (reason == null && reason(before, now) != null) {
            restored(reason(before, now));
        }
        String other = before.startsWith(RESET_OF) ? before : RESET_OF + (before.isEmpty() ? now : before);
        String id = reason == null ? now : other;
        if (!id.equals(before)) {
            store.setCluster(id);
        }
    }

    /** Notes etcd's cluster and revision, unless removals are suspended; not before an earlier note was compared. */
    public void noteRevision() {
        if (folder == null || !isCompared || reason != null) {
            return;
        }
        try {
            EtcdState now = etcd.get();
            String note = now.cluster() + " " + now.revision() + "\n";
            StateFile.at(folder.resolve(FILE))
                    .with(next -> Files.setLastModifiedTime(next, FileTime.from(now.at())))
                    .write(note.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            log.warn("cannot save etcd's revision", "folder", folder, "cause", e);
        }
    }

    public void compareNotedRevision() {
        try {
            if (folder != null) {
                compare(Files.readString(folder.resolve(FILE)).strip().split(" "));
            }
        } catch (NoSuchFileException first) {
            log.debug("no revision noted");
        } catch (IOException | NumberFormatException | ArrayIndexOutOfBoundsException e) {
            log.warn("cannot read the saved etcd revision", "folder", folder, "cause", e);
        }
        isCompared = true;
    }

    private void compare(String... noted) throws IOException {
        Instant then = Files.getLastModifiedTime(folder.resolve(FILE)).toInstant();
        EtcdState before = new EtcdState(noted[0], Long.parseLong(noted[1]), then);
        if (etcd.get().resetSince(before) != null) {
            restored(ANOTHER + before.cluster() + " and its revision " + before.revision());
        }
    }
}
