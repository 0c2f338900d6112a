package io.github.rollcall.lifecycle;

import io.github.rollcall.tool.Log;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The last known target lifecycle state. The metadata service can lose the item, so a missing item changes nothing. The
 * state then comes from Auto Scaling, or from the file of an earlier run.
 *
 * <p>One thread at a time may report a poll. Any thread may offer a state and read the results.
 */
@NullMarked
final class TargetStateTracker {
    private final Log log = Log.of("lifecycle");
    private final Optional<TargetStateFile> file;
    private final Supplier<String> instanceId;
    private final AtomicReference<@Nullable TargetState> offered = new AtomicReference<>();
    private volatile TargetState state = TargetState.UNKNOWN;
    private volatile boolean isMissing;
    private boolean hasHadItem;
    private boolean hasReadFile;
    private TargetState saved = TargetState.UNKNOWN;

    /**
     * Creates a tracker that knows no state.
     *
     * @param instanceId is called only if there is a file, and may throw a RollcallException
     */
    TargetStateTracker(Optional<TargetStateFile> file, Supplier<String> instanceId) {
        this.file = file;
        this.instanceId = instanceId;
    }

    /** Records the item of the metadata service. */
    void found(TargetState item) {
        hasHadItem = true;
        isMissing = false;
        offered.set(null);
        state = item;
    }

    /** Records that the metadata service has responded without the item. */
    void notFound() {
        if (!isMissing && hasHadItem) {
            log.warn("the metadata service no longer has the target lifecycle state", "last", state);
        }
        useOffer();
        if (state == TargetState.UNKNOWN && !hasReadFile && file.isPresent()) {
            file.get().load(instanceId.get()).ifPresent(this::restore);
            hasReadFile = true;
        }
    }

    private void restore(TargetState earlier) {
        log.info(
                "the metadata service has no target lifecycle state; using the saved state",
                "state",
                earlier,
                "file",
                file.orElseThrow().path());
        state = earlier;
        saved = earlier;
    }

    /** Records a failed request. A service that has had the item is expected to recover. */
    void failed() {
        if (!hasHadItem || isMissing) {
            useOffer();
        }
    }

    private void useOffer() {
        isMissing = true;
        TargetState offer = offered.getAndSet(null);
        if (offer != null) {
            state = offer;
        }
    }

    /** Brings the file up to date. This is a separate step, so that a slow disk does not delay a notice. */
    void save() {
        if (state == saved || file.isEmpty()) {
            return;
        }
        if (TargetStateFile.keeps(state)) {
            file.get().save(instanceId.get(), state);
        } else {
            file.get().delete();
        }
        saved = state;
    }

    /** Offers a state from Auto Scaling. The next poll uses it if the item is still missing. */
    void offer(TargetState fromGroup) {
        offered.set(fromGroup);
    }

    TargetState state() {
        return state;
    }

    /** Returns true if the metadata service does not provide the state. */
    boolean isMissing() {
        return isMissing;
    }
}
