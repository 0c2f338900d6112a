package io.github.rollcall.clustercron.coordination;

import io.github.rollcall.clustercron.history.StoredJson;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The run that holds a slot or a lock, as any version has stored it. A claim has the start time, and a lock has only the process ID. */
@NullMarked
public record Holder(
        @Nullable String instance,
        @Nullable String started,
        @Nullable String pid) {
    private record Claim(@Nullable Instant started) {}

    /** Returns when a slot was claimed, or empty if the stored value does not say so. */
    static Optional<Instant> claimedAt(String stored) {
        return StoredJson.tryRead(stored, Claim.class).map(Claim::started);
    }

    /**
     * Returns the details of a log line, followed by those of the holder. A value that names no instance is shown as it is.
     *
     * @param stored the value of the claim or the lock
     */
    public static Object[] details(String stored, Object... first) {
        Holder holder = StoredJson.tryRead(stored, Holder.class).orElse(new Holder(null, null, null));
        List<Object> details = new ArrayList<>(List.of(first));
        Collections.addAll(details, "by", holder.instance == null ? stored : holder.instance);
        if (holder.started != null) {
            Collections.addAll(details, "started", holder.started);
        } else if (holder.pid != null) {
            Collections.addAll(details, "pid", holder.pid);
        }
        return details.toArray();
    }
}
