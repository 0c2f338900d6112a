package io.github.rollcall.lbmanager.announce;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.LeasedKeys;
import io.github.rollcall.membership.ConfigPath;
import io.github.rollcall.membership.MemberKey;
import io.github.rollcall.membership.internal.SwitchGuard;
import io.github.rollcall.tool.Log;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The key of {@code announce}, under a lease. Once another client has deleted the key, it is never written again, because that
 * would undo a purge or a switch-over. For the same reason, only its first write may begin a switch-over. No method blocks except {@link #close}. It is thread-safe.
 */
@NullMarked
public final class AnnouncedKey {
    private static final String REMEDY = "; announcing it again can deregister other members,"
            + " so follow docs/lbmanager-runbook.md#announce-reports-a-deleted-key";

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    private enum State {
        WITHDRAWN,
        ANNOUNCED,
        DELETED_BY_OTHERS,
        REPLACED
    }

    /** The part of {@link LeasedKeys} that the key needs. A simulation replaces it. */
    public interface Storage {
        /** Starts to make etcd hold exactly these keys. */
        void setDesired(Map<String, String> keys);

        /** Returns why etcd does not have the desired keys, or null if it has them. */
        @Nullable
        String notInSyncBecause();

        /** Returns true if etcd has confirmed the desired keys. */
        boolean isInSync();

        /** Deletes the keys permanently, and returns true if etcd has confirmed that in time. */
        boolean close();
    }

    private record Leased(LeasedKeys keys) implements Storage {
        @Override
        public void setDesired(Map<String, String> desired) {
            keys.setDesired(desired);
        }

        @Override
        public @Nullable String notInSyncBecause() {
            return keys.notInSyncBecause();
        }

        @Override
        public boolean isInSync() {
            return keys.isInSync();
        }

        @Override
        public boolean close() {
            return keys.close(CLOSE_TIMEOUT).join();
        }
    }

    private final String text;
    private final String etcdKey;
    private final Storage lease;
    private State state = State.WITHDRAWN;
    private volatile Runnable listener = () -> {};

    public AnnouncedKey(EtcdConnection etcd, String configPath, String text, Duration ttl, Duration resync) {
        this.text = text;
        etcdKey = configPath + "/" + text;
        lease = new Leased(new LeasedKeys(etcd, text, ttl, resync, new LeasedKeys.Owner() {
            private volatile boolean wasWritten;

            @Override
            public void writing(Map<String, String> keys, ToLongFunction<String> heldSince) {
                if (wasWritten && !keys.isEmpty()) {
                    SwitchGuard.displacedBy(
                                    etcd,
                                    ConfigPath.of(configPath),
                                    MemberKey.parse(text),
                                    heldSince.applyAsLong(etcdKey))
                            .ifPresent(_ -> giveUp(State.REPLACED));
                }
            }

            @Override
            public void wrote(Map<String, String> keys) {
                wasWritten = wasWritten || !keys.isEmpty();
            }

            @Override
            public void deleted(Map<String, String> keys) {
                giveUp(State.DELETED_BY_OTHERS);
            }

            @Override
            public void changed() {
                listener.run();
            }
        }));
    }

    /** Creates a key whose storage is made from two listeners: one for a deletion by others, and one for a confirmation. */
    public AnnouncedKey(String configPath, String text, BiFunction<Runnable, Runnable, Storage> storage) {
        this.text = text;
        etcdKey = configPath + "/" + text;
        lease = storage.apply(() -> giveUp(State.DELETED_BY_OTHERS), () -> listener.run());
    }

    public String text() {
        return text;
    }

    String etcdKey() {
        return etcdKey;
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

    /** The condition is tested under the lock, so that a late withdrawal cannot undo the next announcement. */
    synchronized void withdrawUnless(BooleanSupplier isOutdated) {
        if (state == State.ANNOUNCED && !isOutdated.getAsBoolean()) {
            state = State.WITHDRAWN;
            lease.setDesired(Map.of());
        }
    }

    private synchronized void giveUp(State reason) {
        state = reason;
        givenUpBecause().ifPresent(Log.of(text)::warn);
        lease.setDesired(Map.of());
    }

    synchronized boolean isInEtcd() {
        return state == State.ANNOUNCED && lease.isInSync();
    }

    /** Returns true if the key should be in etcd, but etcd has not confirmed it. */
    synchronized boolean isMissing() {
        return state == State.ANNOUNCED && !lease.isInSync();
    }

    synchronized boolean isWithdrawn() {
        return state != State.ANNOUNCED && lease.isInSync();
    }

    /** Returns the reason why the key is never written again. */
    synchronized Optional<String> givenUpBecause() {
        return switch (state) {
            case WITHDRAWN, ANNOUNCED -> Optional.empty();
            case DELETED_BY_OTHERS -> Optional.of("another client deleted the key" + REMEDY);
            case REPLACED -> Optional.of("another member has taken over while the key was absent" + REMEDY);
        };
    }

    @Nullable
    String notInSyncBecause() {
        return lease.notInSyncBecause();
    }

    /** Deletes the key permanently, and returns true if etcd has confirmed that in time. */
    public boolean close() {
        return lease.close();
    }
}
