package io.github.rollcall.process;

import java.util.List;

/** A daemon, as {@link Monitoring} shows it. Its methods are called on any thread, at any time, and must be quick. */
public interface Monitored {
    /** Null when the daemon does what it is for, else why not, a line for each reason. */
    String notReadyBecause();

    /** What is going on just now, for {@code /status.json} and the page at {@code /}. */
    Status status();

    /** Returns the items of the summary line at the top of the status page, for a result of {@link #status}. */
    default List<Status.Fact> summary(Status status) {
        return List.of();
    }

    /** Adds the daemon's own metrics; called once, and only where they are served. */
    default void addTo(Metrics metrics) {}
}
