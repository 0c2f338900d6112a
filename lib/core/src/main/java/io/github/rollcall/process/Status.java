package io.github.rollcall.process;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/**
 * What a daemon is doing: the model of the page at {@code /} and of {@code /status.json}. Holds no secret. Immutable.
 *
 * @param role whether this copy acts, in a sentence: {@code leads since 12:00:05}; empty where one alone does
 * @param notices what an operator should read first: held-back removals, a service that is away
 * @param changes the last ones, newest first
 */
public record Status(String role, List<Notice> notices, List<Subject> subjects, List<Change> changes) {
    /** How much something deserves attention. */
    public enum Level {
        /** As it is to be. */
        OK,
        /** Not yet, or not of one's own doing. */
        WARNING,
        /** An operator has to act. */
        ERROR
    }

    /** Something to be read first. @param wayOut what an operator can do; empty if nothing is to be done */
    public record Notice(Level level, String text, String wayOut) {}

    /** A load balancer, container or target. @param failure what failed last, or empty @param retryAt when next tried, or null */
    public record Subject(
            String name, Level level, String summary, List<Member> members, String failure, Instant retryAt) {}

    /**
     * A member of a subject. @param wanted whether it is to be there @param present whether it is, or null where that is not
     * known
     * @param health in words, or empty @param why the reason that the service gives, or empty
     */
    public record Member(String name, boolean wanted, Boolean present, Level level, String health, String why) {}

    /**
     * One item of the summary line at the top of the status page, such as "Last sync: 2026-01-01 12:00:05 UTC".
     *
     * @param name the label, without a colon
     * @param value the value as text
     */
    public record Fact(String name, String value) {
        /** Returns an item whose value is a point in time, shown in UTC and to the second. */
        public static Fact of(String name, Instant time) {
            return new Fact(name, text(time));
        }
    }

    /** Formats a point in time as the status page shows it. */
    static String text(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS).toString().replace('T', ' ').replace("Z", " UTC");
    }

    /** A change that was tried. @param what such as {@code registered i-1} @param outcome {@code done}, or why not */
    public record Change(Instant time, String subject, String what, String outcome) {}
}
