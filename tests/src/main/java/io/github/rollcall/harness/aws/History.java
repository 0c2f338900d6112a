package io.github.rollcall.harness.aws;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** A value with the time of each write, so that a read can be answered from an earlier moment. */
final class History<T> {
    /** The time of what a test sets up, which every read shows. */
    static final long ALWAYS = Long.MIN_VALUE / 2;

    private final NavigableMap<Long, T> values = new TreeMap<>();

    void set(long time, T value) {
        values.tailMap(time, true).clear();
        values.put(time, value);
    }

    /** Returns the value at that time, or null if there was none yet. */
    T at(long time) {
        Map.Entry<Long, T> entry = values.floorEntry(time);
        return entry == null ? null : entry.getValue();
    }
}
