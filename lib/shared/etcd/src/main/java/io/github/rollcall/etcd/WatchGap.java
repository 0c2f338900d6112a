package io.github.rollcall.etcd;

import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/**
 * A period in which a watcher could not read etcd.
 *
 * @param length the time from the first failure to the next successful read
 * @param hadElection true if etcd has restarted or elected a leader meanwhile, which renews every lease
 */
@NullMarked
public record WatchGap(Duration length, boolean hadElection) {
    public static final WatchGap NONE = new WatchGap(Duration.ZERO, false);
}
