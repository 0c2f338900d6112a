package io.github.rollcall.lifecycle;

import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** A reason for an instance to be absent. These are the values of {@code --leave-on}, the most urgent first. */
@NullMarked
public enum Reason {
    /** A Spot interruption is announced. */
    SPOT,
    /** The target lifecycle state in the Auto Scaling group is known and is not {@code InService}. */
    SCALE_IN,
    /** A scheduled event, such as a stop, reboot or retirement, is near. */
    MAINTENANCE,
    /** A rebalance recommendation is recent. */
    REBALANCE;

    /** Returns the name that options, logs and metrics use, such as {@code scale-in}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
