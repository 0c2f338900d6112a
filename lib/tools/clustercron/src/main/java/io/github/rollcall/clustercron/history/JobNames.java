package io.github.rollcall.clustercron.history;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import org.jspecify.annotations.NullMarked;

/** The rules for the name of a job. */
@NullMarked
public final class JobNames {
    private JobNames() {}

    /**
     * Returns the name if it is valid.
     *
     * @param source the option or parameter to name in an error
     * @throws RollcallException with {@link ExitCode#USAGE} otherwise
     */
    public static String checked(String source, String job) {
        if (job.length() > 400 || !job.matches("[^\\p{Cntrl}\\p{Cs}]{1,200}")) {
            throw new RollcallException(
                    ExitCode.USAGE,
                    source + " is " + Printable.quote(job)
                            + ": expected a name of 1 to 200 characters without control characters");
        }
        return job;
    }

    /** Escapes slashes, so that the prefix of one job never contains the keys of another job. */
    public static String escape(String job) {
        return job.replace("%", "%25").replace("/", "%2F");
    }

    /** Reverses {@link #escape}. */
    public static String unescape(String segment) {
        return segment.replace("%2F", "/").replace("%25", "%");
    }
}
