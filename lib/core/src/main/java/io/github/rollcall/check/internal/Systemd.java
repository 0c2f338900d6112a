package io.github.rollcall.check.internal;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The queries that {@code --check-unit} sends to systemd. None of them changes anything. */
@NullMarked
interface Systemd {
    /** Returns the unit that has this full name. If it does not exist, its {@code LoadState} says so. */
    LoadedUnit unit(String name);

    List<LoadedUnit> activeServices();

    /** Returns the messages of {@code systemd-analyze verify} about the files of a unit. */
    String verify(String name);

    /** Returns true if a service has {@code WatchdogSec=}. */
    boolean hasWatchdog(String name);
}
