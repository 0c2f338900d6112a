package io.github.rollcall.clustercron.history;

import java.time.Instant;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Who has paused a job, when and why, as it is stored. The existence of the key pauses the job, whatever its value is. */
@NullMarked
public record Pause(
        @Nullable Instant since,
        @Nullable String user,
        @Nullable String reason) {
    /** Parses a stored value. A malformed value is a pause without details. */
    public static Pause parse(String stored) {
        return StoredJson.tryRead(stored, Pause.class).orElse(new Pause(null, null, null));
    }
}
