package io.github.rollcall.clustercron.coordination;

import io.github.rollcall.clustercron.history.StoredJson;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The run that holds a slot or a lock, as any version has stored it. A claim has the start time, and a lock has only the process ID. */
@NullMarked
public record Holder(
        @Nullable String instance,
        @Nullable String started,
        @Nullable String pid) {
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
