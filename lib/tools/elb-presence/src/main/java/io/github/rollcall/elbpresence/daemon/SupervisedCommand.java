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
import org.jspecify.annotations.NullMarked;

/**
 * The command that runs alongside the daemon. Its exit stops the daemon. Thread-safe.
 */
@NullMarked
final class SupervisedCommand {
    /** A command that already received the signal from the terminal has this long to exit before it gets SIGTERM. */
    private static final Duration TIME_TO_EXIT = Duration.ofSeconds(5);

    private static final String EARLY_EXIT =
            "the command exited before the instance had left, so requests may have failed;"
                    + " only elb-presence may get the stop signal; see docs/elb-presence-reference.md#running-a-command";

    private final ChildProcess child;
    private final CompletableFuture<Integer> ended;
    private final Shutdown shutdown;
    private final Timeline timeline;

    /** The value is present once a stop or a second signal has listed the command's processes. */
    private Optional<Descendants> descendants = Optional.empty();

    /** Starts the command and forwards to it the signals that are no reason to leave. */
    SupervisedCommand(List<String> command, Shutdown shutdown, Timeline timeline, Runnable exited) {
        this.timeline = timeline;
        this.shutdown = shutdown;
        this.child = ChildProcess.start(command);
        this.ended = child.ended();
        var _ = ended.thenAccept(code -> {
            shutdown.request("command ended with " + code);
            exited.run();
        });
        shutdown.beforeHalt(this::kill);
        shutdown.forwardSignals(child::signal, "HUP", "USR1", "USR2", "WINCH", "CONT");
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
     * Stops the command with the signal that this process received, or else with SIGTERM. It then stops the descendants that remain.
     *
     * @param departureCode the exit code for leaving the targets
     * @return the command's exit code, unless that would hide a failed departure behind a clean exit
     */
    int stop(int departureCode) {
        if (!isRunning() && shutdown.signal().isPresent()) {
            Log.of("elb-presence").warn(EARLY_EXIT);
        }
        // SIGHUP would only make a server reload its configuration.
        String signal = shutdown.signal().filter(name -> !name.equals("HUP")).orElse("TERM");
        Descendants stopping = descendants();
        if (!child.signal(signal)) {
            awaitExit(stopping, TIME_TO_EXIT);
            child.signal("TERM");
        }
        awaitExit(stopping, Timeline.FOREVER);
        int code = ended.join();
        stopping.stop(timeline);
        boolean isClean = code == ExitCode.OK || code == Shutdown.codeOf(signal);
        return isClean && departureCode != ExitCode.OK ? departureCode : code;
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
