package io.github.rollcall.elbpresence.daemon;

import io.github.rollcall.elbpresence.daemon.DescendantRule.Remaining;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.ProcessEntry;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * The descendants that a command had at one moment, which {@link DescendantRule} stops. This class starts no thread and no process,
 * because the command may have used up their limit. Immutable.
 */
@NullMarked
final class Descendants {
    static final Descendants NONE = new Descendants(List.of());

    private static final Duration LONGEST_WAIT = Duration.ofSeconds(60);
    private static final Duration POLL = Duration.ofMillis(50);

    private final Log log = Log.of("elb-presence");
    private final List<ProcessEntry> listed;

    private Descendants(List<ProcessEntry> listed) {
        this.listed = listed;
    }

    /** Lists the descendants of a running command. After its exit, they have another parent and cannot be found. */
    static Descendants of(Process command) {
        try {
            return new Descendants(
                    DescendantRule.descendants(ProcessHandle.current().pid(), command.pid(), ProcessEntry.all()));
        } catch (RollcallException e) {
            Log.of("elb-presence").warn(e.getMessage() + "; only the command is stopped");
            return NONE;
        }
    }

    /** Stops the processes and waits for them. Call this when the command has exited. */
    void stop(Timeline timeline) {
        long exit = timeline.nanoTime();
        long onlyLastSince = exit;
        Set<Long> signalled = new HashSet<>();
        Set<Long> refused = new HashSet<>();
        while (true) {
            List<Remaining> remaining = listed.stream()
                    .filter(process -> !refused.contains(process.pid()))
                    .flatMap(process -> remaining(process).stream())
                    .toList();
            if (remaining.isEmpty()) {
                return;
            }
            if (timeline.since(exit).compareTo(LONGEST_WAIT) >= 0) {
                warnAbout(remaining);
                return;
            }
            long now = timeline.nanoTime();
            onlyLastSince = DescendantRule.onlyLastRemain(remaining) ? onlyLastSince : now;
            for (ProcessEntry process : DescendantRule.due(
                    remaining, Duration.ofNanos(now - exit), Duration.ofNanos(now - onlyLastSince))) {
                if (signalled.add(process.pid()) && !terminate(process)) {
                    refused.add(process.pid());
                }
            }
            timeline.await(POLL);
        }
    }

    /** Sends SIGKILL to the processes. */
    void kill() {
        listed.forEach(process -> handle(process).ifPresent(ProcessHandle::destroyForcibly));
    }

    /** Returns false if the process has exited, or if this user may not signal it. */
    private boolean terminate(ProcessEntry process) {
        if (handle(process).filter(ProcessHandle::destroy).isPresent()) {
            log.info("sent SIGTERM to a process of the command", "pid", process.pid(), "name", process.name());
            return true;
        }
        if (remaining(process).isPresent()) {
            log.warn(
                    "not permitted to signal a process of the command, so it keeps running",
                    "pid",
                    process.pid(),
                    "name",
                    process.name());
        }
        return false;
    }

    /** A handle signals only the process that had the ID when the handle was created, so the comparison follows its creation. */
    private static Optional<ProcessHandle> handle(ProcessEntry process) {
        return ProcessHandle.of(process.pid()).filter(any -> remaining(process).isPresent());
    }

    private static Optional<Remaining> remaining(ProcessEntry process) {
        return Remaining.of(process, ProcessEntry.of(process.pid()));
    }

    private void warnAbout(List<Remaining> remaining) {
        log.warn(
                "processes of the command are still running " + Durations.format(LONGEST_WAIT)
                        + " after its exit; no longer waiting for them",
                "processes",
                remaining.stream()
                        .map(Remaining::process)
                        .map(process -> process.name() + "[" + process.pid() + "]")
                        .collect(Collectors.joining(", ")));
    }
}
