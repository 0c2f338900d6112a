package io.github.rollcall.elbpresence.daemon;

import io.github.rollcall.process.ChildProcess;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.NullMarked;

/**
 * The command that runs alongside the daemon. Its exit stops the daemon. Thread-safe.
 */
@NullMarked
final class SupervisedCommand {
    /** After SIGINT at a terminal, the command has this long to exit before it gets SIGTERM. */
    private static final Duration TIME_TO_EXIT = Duration.ofSeconds(5);

    private static final String EARLY_EXIT =
            "the command exited before the instance had left, so requests may have failed;"
                    + " only elb-presence may get the stop signal; see docs/elb-presence-reference.md#running-a-command";

    private final CommandGroup group;
    private final ChildProcess child;
    private final CompletableFuture<Integer> ended;
    private final Shutdown shutdown;
    private final Timeline timeline;
    private final AtomicBoolean isStopping = new AtomicBoolean();

    /** This completes with the signal that the command was sent, when its processes have been stopped. */
    private final CompletableFuture<String> stopped = new CompletableFuture<>();

    /** The value is present once a stop or a second signal has listed the command's processes. */
    private Optional<Descendants> descendants = Optional.empty();

    /** Starts the command and forwards to it the signals that are no reason to leave. */
    SupervisedCommand(List<String> command, Shutdown shutdown, Timeline timeline, Runnable exited) {
        this.timeline = timeline;
        this.shutdown = shutdown;
        this.group = new CommandGroup(command);
        this.child = group.leader();
        this.ended = child.ended();
        var _ = ended.thenAccept(code -> {
            shutdown.request("command ended with " + code);
            exited.run();
        });
        shutdown.beforeHalt(this::kill);
        shutdown.forwardSignals(group::signal, "HUP", "USR1", "USR2", "WINCH", "CONT");
    }

    boolean isRunning() {
        return child.process().isAlive();
    }

    /** Returns true if the command has failed without a signal to this process. */
    boolean hasCrashed() {
        return !isRunning() && ended.join() != 0 && shutdown.signal().isEmpty();
    }

    /** Returns true if the command has exited with 0 without a signal to this process. */
    boolean hasFinished() {
        return !isRunning() && ended.join() == 0 && shutdown.signal().isEmpty();
    }

    /**
     * Calls {@link #terminate} and waits for the result.
     *
     * @param departureCode the exit code for leaving the targets
     * @return the command's exit code, unless that would hide a failed departure behind a clean exit
     */
    int stop(int departureCode) {
        terminate();
        String signal = stopped.join();
        int code = ended.join();
        boolean isClean = code == ExitCode.OK || code == Shutdown.codeOf(signal);
        return isClean && departureCode != ExitCode.OK ? departureCode : code;
    }

    /**
     * Stops the command with the signal that this process received, or else with SIGTERM. It then stops the descendants that remain.
     * A further call returns immediately.
     */
    void terminate() {
        if (isStopping.getAndSet(true)) {
            return;
        }
        if (!isRunning() && shutdown.signal().isPresent()) {
            Log.of("elb-presence").warn(EARLY_EXIT);
        }
        // SIGHUP would only make a server reload its configuration.
        String signal = shutdown.signal().filter(name -> !name.equals("HUP")).orElse("TERM");
        try {
            Descendants stopping = descendants();
            if (!group.signal(signal)) {
                awaitExit(stopping, TIME_TO_EXIT);
                group.signal("TERM");
            }
            awaitExit(stopping, Timeline.FOREVER);
            stopping.stop(timeline);
            group.release();
            stopped.complete(signal);
        } catch (RuntimeException | Error e) {
            stopped.completeExceptionally(e);
            throw e;
        }
    }

    /** The command can start further processes until it exits. */
    private void awaitExit(Descendants stopping, Duration limit) {
        long polls = limit.dividedBy(Descendants.POLL);
        while (polls-- > 0 && !Thread.currentThread().isInterrupted() && !child.endsWithin(Descendants.POLL)) {
            stopping.listAgain();
        }
    }

    private synchronized Descendants descendants() {
        descendants = descendants.or(() -> Optional.of(new Descendants(child.process())));
        return descendants.orElseThrow();
    }

    /** The lock keeps {@link #stop} from returning when the command is dead but its descendants have not been killed yet. */
    private synchronized void kill() {
        descendants().kill(child::kill);
    }
}
