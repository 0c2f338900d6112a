package io.github.rollcall.elbpresence;

import io.github.rollcall.tool.Shutdown;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/** The time during which one goal holds. Work towards that goal stops as soon as the period is over. Thread-safe. */
@NullMarked
interface Period {
    boolean isOver();

    /** Sleeps, at most until the period is over. */
    void sleep(Duration time);

    /** Returns the current time, as {@link System#nanoTime()} does. */
    long nanoTime();

    default Duration since(long nanos) {
        return Duration.ofNanos(nanoTime() - nanos);
    }

    /** Returns the period that ends when a stop is requested. */
    static Period until(Shutdown shutdown) {
        return new Period() {
            @Override
            public boolean isOver() {
                return shutdown.isRequested();
            }

            @Override
            public void sleep(Duration time) {
                shutdown.sleepUnlessStopped(time);
            }

            @Override
            public long nanoTime() {
                return shutdown.nanoTime();
            }
        };
    }

    /** Returns a period that lasts until the process exits, for the final departure. */
    static Period last(Shutdown shutdown) {
        return new Period() {
            @Override
            public boolean isOver() {
                return false;
            }

            @Override
            public void sleep(Duration time) {
                shutdown.sleep(time);
            }

            @Override
            public long nanoTime() {
                return shutdown.nanoTime();
            }
        };
    }
}
