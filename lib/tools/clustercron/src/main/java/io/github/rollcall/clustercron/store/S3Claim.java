package io.github.rollcall.clustercron.store;

import io.github.rollcall.clustercron.command.RunResult;
import io.github.rollcall.clustercron.coordination.JobStore;
import io.github.rollcall.clustercron.history.RunIdentity;
import io.github.rollcall.clustercron.history.StoredJson;
import io.github.rollcall.clustercron.slot.Slot;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A claim to a slot in S3, which is an object that is created if it is absent. Not thread-safe. */
@NullMarked
final class S3Claim implements JobStore.Claim {
    /**
     * The content of the object.
     *
     * @param run lets a run recognize its own claim after a lost response
     * @param keepSeconds how long after its creation the object may be deleted
     */
    record Value(String run, String instance, long pid, Instant started, Long keepSeconds) {
        Value {
            Objects.requireNonNull(keepSeconds);
        }
    }

    private final StoreObjects objects;
    private final Slot slot;
    private final String key;
    private final RunIdentity run;
    private @Nullable String content;
    private boolean hasLost;

    S3Claim(StoreObjects objects, String key, Slot slot, RunIdentity run) {
        this.objects = objects;
        this.slot = slot;
        this.key = key;
        this.run = run;
    }

    @Override
    public Optional<String> take() {
        if (content == null) {
            long keep = slot.span().retention().toSeconds();
            content = StoredJson.write(new Value(run.run(), run.instance(), run.pid(), StoredJson.now(), keep));
        }
        // The holder of an earlier attempt may have released the slot, and a request that fails can still take effect.
        hasLost = false;
        if (objects.create(key, content)) {
            return Optional.empty();
        }
        String holder = objects.read(key)
                .orElseThrow(() -> new RollcallException(ExitCode.TEMPORARY, "another run has just released the slot"))
                .text();
        hasLost = !holder.equals(content);
        return hasLost ? Optional.of(holder) : Optional.empty();
    }

    /** The object is never rewritten. The history has the result. */
    @Override
    public void recordEnd(RunResult result) {}

    @Override
    public void release() {
        if (!hasLost) {
            objects.read(key)
                    .filter(object -> object.text().equals(content))
                    .ifPresent(object -> objects.delete(key, object));
        }
    }
}
