package io.github.rollcall.elbpresence.registration;

import io.github.rollcall.elbpresence.targets.Target;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Tool;
import io.github.rollcall.tool.internal.Timeline;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import org.jspecify.annotations.NullMarked;

/** Runs one task per target, each on its own thread, so that a failing target delays no other. Not thread-safe. */
@NullMarked
final class TargetTasks {
    private final Map<Target, CompletableFuture<Integer>> exitCodes = new LinkedHashMap<>();
    private final Timeline timeline;

    TargetTasks(Timeline timeline) {
        this.timeline = timeline;
    }

    /** Starts a task that returns an exit code. An exception is logged and turned into an exit code. */
    void start(Target target, IntSupplier task) {
        CompletableFuture<Integer> code = CompletableFuture.supplyAsync(
                () -> exitCodeOf(target, task), work -> timeline.start(target.label(), work));
        exitCodes.put(target, code);
    }

    private static int exitCodeOf(Target target, IntSupplier task) {
        try {
            return task.getAsInt();
        } catch (RollcallException e) {
            target.log().trace(e);
            target.log().error(String.valueOf(e.getMessage()));
            return e.exit();
        } catch (RuntimeException | Error e) {
            return Tool.internalError(target.log(), e);
        }
    }

    private CompletableFuture<Void> all() {
        return CompletableFuture.allOf(exitCodes.values().toArray(CompletableFuture<?>[]::new));
    }

    /** Waits for every task and returns the highest exit code. */
    int worstExitCode() {
        timeline.await(Timeline.FOREVER, all());
        return exitCodes.values().stream()
                .mapToInt(CompletableFuture::join)
                .max()
                .orElse(ExitCode.OK);
    }
}
