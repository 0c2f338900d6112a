package io.github.rollcall.aws.internal.s3;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.util.Collection;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.NullMarked;

/**
 * Refuses a prefix that looks like a mistake, because it would be a new and empty store. A group that finds no backups founds an
 * empty cluster, and a job that finds no claim runs twice. Earlier versions accepted such a prefix, so it is accepted with a warning
 * as soon as a listing shows that it is in use. Thread-safe.
 */
@NullMarked
public final class PrefixGuard {
    /** What a store holds. */
    public enum Content {
        BACKUPS("backups", "backup"),
        JOBS("jobs", "store");

        private final String noun;
        private final String logSubject;

        Content(String noun, String logSubject) {
            this.noun = noun;
            this.logSubject = logSubject;
        }
    }

    private final String source;
    private final String mistake;
    private final Content content;
    private final AtomicBoolean isAccepted;

    private PrefixGuard(String source, String mistake, Content content) {
        this.source = source;
        this.mistake = mistake;
        this.content = content;
        this.isAccepted = new AtomicBoolean(mistake.isEmpty());
    }

    /** Returns a guard that accepts the prefix without a listing. */
    public static PrefixGuard none() {
        return new PrefixGuard("", "", Content.BACKUPS);
    }

    /**
     * Returns the guard for a location.
     *
     * @param source the option or variable that a message names
     */
    public static PrefixGuard of(S3Location location, String source, Content content) {
        return new PrefixGuard(source, location.mistake().orElse(""), content);
    }

    /** Returns true if the prefix must be listed before it is used. */
    public boolean needsListing() {
        return !isAccepted.get();
    }

    /**
     * Accepts the prefix, or fails with exit code 64.
     *
     * @param own the store's own objects in a complete listing
     */
    public void listed(Collection<?> own) {
        if (needsListing() && own.isEmpty()) {
            throw new RollcallException(
                    ExitCode.USAGE,
                    source + " is not valid: " + mistake + ". There are no " + content.noun
                            + " below this prefix. If it is correct, add --literal-prefix");
        }
        if (!isAccepted.getAndSet(true)) {
            warn("The prefix is used because it holds " + content.noun + ". If it is correct, add --literal-prefix");
        }
    }

    /** Warns that the listing has failed. The prefix is neither accepted nor refused. */
    public void unlisted(RollcallException failure) {
        warn("Unless you add --literal-prefix, the prefix is not used until a listing shows that it holds "
                + content.noun + ": " + failure.getMessage());
    }

    private void warn(String consequence) {
        Log.of(content.logSubject).warn(source + " looks like a mistake: " + mistake + ". " + consequence);
    }
}
