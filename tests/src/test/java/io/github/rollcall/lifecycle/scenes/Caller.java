package io.github.rollcall.lifecycle.scenes;

/** Everything that takes an instance out of service. A new caller joins this list and the table of {@link WayOutTest}. */
enum Caller {
    DAEMON,
    DEREGISTER_ONLY,
    ANNOUNCE,
    ETCD_PRESENCE,
    SCRIPT;

    /** Returns true if the caller runs while the instance is in service. */
    boolean isDaemon() {
        return this == DAEMON || usesKeys();
    }

    /** Returns true if the caller relies on lbmanager. */
    boolean usesKeys() {
        return this == ANNOUNCE || this == ETCD_PRESENCE;
    }
}
