package io.github.rollcall.lbmanager.internal.announce;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.LeasedKeys;
import io.github.rollcall.tool.Log;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The key of {@code announce}, under a lease. Once another client has deleted the key, it is never written again, because that
 * would undo a purge or a switch-over. No method blocks except {@link #close}. It is thread-safe.
 */
@NullMarked
public final class AnnouncedKey {
    public static final String DELETED = "another client deleted the key; restart to announce it again";

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    private enum State {
        WITHDRAWN,
        ANNOUNCED,
        DELETED_BY_OTHERS
    }

    private final String text;
    private final String etcdKey;
    private final LeasedKeys lease;
    private State state = State.WITHDRAWN;
    private volatile Runnable listener = () -> {};

    public AnnouncedKey(EtcdConnection etcd, String configPath, String text, Duration ttl, Duration resync) {
        this.text = text;
        etcdKey = configPath + "/" + text;
        lease = new LeasedKeys(etcd, text, ttl, resync, this::deleted, () -> listener.run());
    }

    public String text() {
        return text;
    }

    /** Sets the listener that runs when etcd has confirmed a change. */
    void onConfirmed(Runnable listener) {
        this.listener = listener;
    }

    synchronized void announce() {
        if (state == State.WITHDRAWN) {
            state = State.ANNOUNCED;
            lease.setDesired(Map.of(etcdKey, ""));
        }
    }

    synchronized void withdraw() {
        if (state == State.ANNOUNCED) {
            state = State.WITHDRAWN;
            lease.setDesired(Map.of());
        }
    }

    private synchronized void deleted() {
        state = State.DELETED_BY_OTHERS;
        Log.of(text).warn(DELETED);
        lease.setDesired(Map.of());
    }

    synchronized boolean isInEtcd() {
        return state == State.ANNOUNCED && lease.isInSync();
    }

    synchronized boolean isWithdrawn() {
        return state != State.ANNOUNCED && lease.isInSync();
    }

    /** Returns true if {@link #announce} would write the key. */
    synchronized boolean isSuspended() {
        return state == State.WITHDRAWN;
    }

    synchronized boolean wasDeletedByOthers() {
        return state == State.DELETED_BY_OTHERS;
    }

    @Nullable
    String notInSyncBecause() {
        return lease.notInSyncBecause();
    }

    /** Deletes the key permanently, and returns true if etcd has confirmed that in time. */
    public boolean close() {
        return lease.close(CLOSE_TIMEOUT).join();
    }
}
