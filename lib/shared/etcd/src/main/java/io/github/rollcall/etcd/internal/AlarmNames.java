package io.github.rollcall.etcd.internal;

import org.jspecify.annotations.NullMarked;

/** Names the types of etcd's alarms. jetcd's definition of the protocol lacks {@code CORRUPT}. */
@NullMarked
public final class AlarmNames {
    private AlarmNames() {}

    /** Returns the name that {@code etcdctl alarm list} prints for a value of {@code AlarmType}. */
    public static String of(int type) {
        return switch (type) {
            case 1 -> "NOSPACE";
            case 2 -> "CORRUPT";
            default -> "TYPE_" + type;
        };
    }
}
