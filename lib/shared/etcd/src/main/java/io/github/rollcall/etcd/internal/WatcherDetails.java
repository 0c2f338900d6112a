package io.github.rollcall.etcd.internal;

import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/** What a watcher tells only the library. The methods are protected, so that scripts cannot call them. */
@NullMarked
public abstract class WatcherDetails {
    /** Creates the base of a watcher. */
    protected WatcherDetails() {}

    /** Returns the gap in which the changes that are being reported were made. Only the watcher's listener may call this. */
    public static WatchGap gapOf(WatcherDetails watcher) {
        return new WatchGap(watcher.gapLength(), watcher.hadElectionInGap());
    }

    /** Returns the time since the first failure after the last successful read, or zero if there was no failure. */
    protected abstract Duration gapLength();

    /** Returns true if etcd has held an election in that time. */
    protected abstract boolean hadElectionInGap();
}
