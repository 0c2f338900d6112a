package io.github.rollcall.tool;

import java.util.regex.Pattern;

/**
 * What does not work at the moment with one subject, logged once when it begins, again only when the kind of failure
 * changes, and once when it is over. Two failures are of one kind when both are transient, or when they say the same but for
 * numbers and ids. Thread-safe.
 */
public final class OutageLog {
    /** Matches a number or an id. It starts only at the start of a run of such characters, so it takes linear time. */
    private static final Pattern VARYING = Pattern.compile("(?<![0-9a-fA-F-])[a-fA-F-]*+\\d[0-9a-fA-F-]*+");

    private final Log log;
    private RollcallException current;
    private int failures;

    /** @param log the subject's */
    public OutageLog(Log log) {
        this.log = log;
    }

    /** An attempt failed; what is transient is retried. */
    public void failed(RollcallException failure) {
        failed(failure, failure.isTransient() ? "retrying" : null);
    }

    /** An attempt failed. @param outlook what happens next, such as {@code retrying for 2m}, or null */
    public synchronized void failed(RollcallException failure, String outlook) {
        log.trace(failure);
        boolean isLogged = current != null && isSameKind(current, failure);
        current = failure;
        failures++;
        String message = failure.getMessage() + (outlook == null ? "" : "; " + outlook);
        if (isLogged) {
            log.debug("still failing: " + failure.getMessage());
        } else if (failure.isTransient()) {
            log.warn(message);
        } else {
            log.error(message);
        }
    }

    /** An attempt worked. */
    public synchronized void recovered() {
        if (current != null) {
            current = null;
            failures = 0;
            log.info("recovered");
        }
    }

    /** What the last attempt failed by, or null when it worked. */
    public synchronized RollcallException current() {
        return current;
    }

    /** How many attempts in a row have failed. */
    public synchronized int failures() {
        return failures;
    }

    private static boolean isSameKind(RollcallException a, RollcallException b) {
        return a.isTransient() && b.isTransient() || a.exit() == b.exit() && kind(a).equals(kind(b));
    }

    private static String kind(RollcallException failure) {
        return VARYING.matcher(failure.getMessage()).replaceAll("#");
    }
}
