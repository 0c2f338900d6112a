package io.github.rollcall.etcdcluster.watch;

import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Records the outcome of one kind of recurring work. It logs the start and the end of an outage once. Thread-safe. */
@NullMarked
final class Task {
    /** The kinds of work. Their names are the values of the metrics' {@code task} label. */
    enum Kind {
        BACKUP,
        LIST,
        PRUNE,
        REMOVE,
        DEFRAGMENT,
        LEAVE,
        FINAL_BACKUP
    }

    private final String name;
    private final OutageLog outage;
    private volatile boolean isCurrent = true;

    Task(Kind kind) {
        this.name = kind.name().toLowerCase(Locale.ROOT).replace('_', '-');
        this.outage = new OutageLog(Log.of(name));
    }

    /** Runs the work and returns true if it succeeded. */
    boolean attempt(Runnable work) {
        return result(() -> {
                    work.run();
                    return this;
                })
                .isPresent();
    }

    /** Runs the work and returns its result, or empty if it failed. */
    <T> Optional<T> result(Supplier<T> work) {
        try {
            T result = work.get();
            outage.recovered();
            return Optional.of(result);
        } catch (RollcallException e) {
            outage.failed(e, "retrying");
            return Optional.empty();
        } finally {
            isCurrent = true;
        }
    }

    /** Stops reporting the last failure, because the work is now another node's responsibility. */
    void handOver() {
        isCurrent = false;
    }

    String name() {
        return name;
    }

    Optional<RollcallException> failure() {
        return isCurrent ? Optional.ofNullable(outage.current()) : Optional.empty();
    }

    int failuresInARow() {
        return outage.failures();
    }
}
