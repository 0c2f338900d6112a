package io.github.rollcall.process;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** The last {@value #MOST} changes that a daemon made or tried, for its page. Thread-safe. */
public final class ChangeHistory {
    static final int MOST = 200;

    private final Deque<Status.Change> changes = new ArrayDeque<>();

    /** Notes a change. @param outcome {@code done}, or why not */
    public synchronized void add(String subject, String what, String outcome) {
        changes.addFirst(new Status.Change(Instant.now(), subject, what, outcome));
        if (changes.size() > MOST) {
            changes.removeLast();
        }
    }

    /** The newest first. */
    public synchronized List<Status.Change> newestFirst() {
        return new ArrayList<>(changes);
    }
}
