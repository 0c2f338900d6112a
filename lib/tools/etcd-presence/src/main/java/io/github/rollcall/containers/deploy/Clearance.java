package io.github.rollcall.containers.deploy;

import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Tells whether a deployment may take its next step, and gives the reason if it may not.
 *
 * @param advice is added to the error if the wait times out with this result
 */
@NullMarked
public record Clearance(Kind kind, String reason, String advice) {
    public static final Clearance CLEAR = new Clearance(Kind.CLEAR, "");

    public Clearance(Kind kind, String reason) {
        this(kind, reason, "");
    }

    /** The constants are in the order of their severity. */
    public enum Kind {
        CLEAR,
        /** The reading neither confirms nor contradicts the earlier readings. */
        UNKNOWN,
        /** The condition does not hold yet. */
        PENDING,
        /** A longer wait is useless or harmful. */
        FAILED
    }

    /** Returns the first of the most severe results. */
    static Clearance ofAll(Stream<Clearance> results) {
        return results.reduce(CLEAR, Clearance::and);
    }

    Clearance and(Clearance other) {
        return other.kind.compareTo(kind) > 0 ? other : this;
    }

    /** Returns the result for a condition that must already hold. */
    Clearance required() {
        return kind == Kind.PENDING ? new Clearance(Kind.FAILED, reason) : this;
    }

    boolean isClear() {
        return kind == Kind.CLEAR;
    }
}
