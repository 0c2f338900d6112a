package io.github.rollcall.etcdcluster.backup;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.NullMarked;

/**
 * Refuses a prefix that looks like a mistake, because a group that finds no backups founds an empty cluster. Version 0.3.0 accepted
 * such a prefix, so it is accepted with a warning as soon as a listing shows that it holds backups. Thread-safe.
 */
@NullMarked
final class PrefixGuard {
    private final String source;
    private final String mistake;
    private final AtomicBoolean isAccepted;

    private PrefixGuard(String source, String mistake, boolean isAccepted) {
        this.source = source;
        this.mistake = mistake;
        this.isAccepted = new AtomicBoolean(isAccepted);
    }

    /** Returns a guard that accepts the prefix without a listing. */
    static PrefixGuard none() {
        return new PrefixGuard("", "", true);
    }

    /**
     * Returns the guard for a location.
     *
     * @param source the option or variable that a message names
     */
    static PrefixGuard of(BackupLocation location, String source) {
        return location.mistake()
                .map(mistake -> new PrefixGuard(source, mistake, false))
                .orElseGet(PrefixGuard::none);
    }

    /** Returns true if the prefix must be listed before anything is stored below it. */
    boolean needsListing() {
        return !isAccepted.get();
    }

    /** Accepts the prefix, or fails with exit code 64, based on a complete listing. */
    void listed(List<Backup> backups) {
        if (needsListing() && backups.isEmpty()) {
            throw new RollcallException(
                    ExitCode.USAGE,
                    source + " is not valid: " + mistake
                            + ". There are no backups below this prefix. If it is correct, add --literal-prefix");
        }
        if (!isAccepted.getAndSet(true)) {
            Log.of("backup")
                    .warn(source + " looks like a mistake: " + mistake
                            + ". The prefix is used because it holds backups. If it is correct, add --literal-prefix");
        }
    }

    /** Warns that the listing has failed. The prefix is neither accepted nor refused. */
    void unlisted(RollcallException failure) {
        Log.of("backup")
                .warn(source + " looks like a mistake: " + mistake + ". Unless you add --literal-prefix, the prefix is"
                        + " not used until a listing shows that it holds backups: " + failure.getMessage());
    }
}
