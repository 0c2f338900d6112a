package io.github.rollcall.tool.internal;

import org.jspecify.annotations.NullMarked;

/** The connection of a daemon to systemd. The method is protected, so that this package can call it and scripts cannot. */
@NullMarked
public abstract class SystemdNotifier {
    /** Creates the connection of one daemon. */
    protected SystemdNotifier() {}

    /** Sends the assignments of sd_notify(3), if systemd expects notifications. */
    protected abstract void tellSystemd(String message);
}
