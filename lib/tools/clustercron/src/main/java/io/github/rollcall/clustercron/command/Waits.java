package io.github.rollcall.clustercron.command;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.NullMarked;

/** Waits with a time limit. */
@NullMarked
public final class Waits {
    private Waits() {}

    /** Returns false if the task is still running after the given time. An interrupt ends the wait as a completion does. */
    public static boolean completes(CompletableFuture<?> task, Duration within) {
        try {
            task.get(Math.max(0, within.toNanos()), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }
}
