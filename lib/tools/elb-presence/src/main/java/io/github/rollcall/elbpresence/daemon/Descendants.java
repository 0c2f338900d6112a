package io.github.rollcall.elbpresence.daemon;

import io.github.rollcall.elbpresence.daemon.DescendantRule.Remaining;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.ProcessEntry;
import io.github.rollcall.tool.internal.ProcessEntry.OnSigterm;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Follows the descendants of a command during its stop, and stops them as {@link DescendantRule} says. This class starts no thread and
 * no process, because the command may have used up their limit. Thread-safe.
 */
@NullMarked
final class Descendants {
    /** A process is missed if its parent starts it and exits between two lists. */
    static final Duration POLL = Duration.ofMillis(50);

    private static final Duration LONGEST_WAIT = Duration.ofSeconds(60);

    /**
     * A process as it was first listed.
     *
     * @param hadHandler whether it caught SIGTERM before the command was signalled
     * @param serverPorts the ports on which its ancestors listened
     */
    private record Listed(ProcessEntry process, boolean hadHandler, Set<Integer> serverPorts) {}

    private final Log log = Log.of("elb-presence");

    /** The value is empty if the command had exited before the first list, because its descendants then have another parent. */
    private final Optional<ProcessEntry> command;

    /** These are the running processes by their IDs, including the command. */
    private Map<Long, Listed> known = Map.of();

    /** Lists the descendants of a command that has not been signalled yet. */
    Descendants(Process process) {
        // The parent shows that the ID of the command has not been reused.
        command = ProcessEntry.of(process.pid())
                .filter(entry -> process.isAlive()
                        && entry.parent() == ProcessHandle.current().pid());
        command.ifPresent(entry -> known = Map.of(entry.pid(), new Listed(entry, false, Set.of())));
        list(entry -> entry.onSigterm() == OnSigterm.CAUGHT);
    }

    /** Adds the processes that have started since the last list, and returns all that a stop ends. */
    List<Remaining> listAgain() {
        return list(entry -> false);
    }

    private synchronized List<Remaining> list(Predicate<ProcessEntry> hadHandler) {
        if (known.isEmpty()) {
            return List.of();
        }
        TcpSockets sockets = new TcpSockets();
        Map<Long, Listed> running = new HashMap<>();
        List<Remaining> remaining = new ArrayList<>();
        for (ProcessEntry process : tree()) {
            Listed listed = Optional.ofNullable(known.get(process.pid()))
                    .filter(earlier -> DescendantRule.isSame(earlier.process, process))
                    .orElseGet(() -> new Listed(
                            process,
                            hadHandler.test(process),
                            serverPorts(Objects.requireNonNull(running.get(process.parent())), sockets)));
            running.put(process.pid(), listed);
            if (!DescendantRule.isSame(command.orElseThrow(), process)
                    && DescendantRule.isToBeStopped(listed.process, process, command.orElseThrow())) {
                remaining.add(new Remaining(
                        process, listed.hadHandler, sockets.hasConnection(process.pid(), listed.serverPorts)));
            }
        }
        known = running;
        return List.copyOf(remaining);
    }

    private List<ProcessEntry> tree() {
        try {
            return DescendantRule.tree(
                    known.values().stream().map(Listed::process).toList(), ProcessEntry.all());
        } catch (RollcallException e) {
            log.warn(e.getMessage() + "; only the command is stopped");
            return List.of();
        }
    }

    private static Set<Integer> serverPorts(Listed parent, TcpSockets sockets) {
        Set<Integer> ports = new HashSet<>(parent.serverPorts);
        ports.addAll(sockets.listeningPorts(parent.process.pid()));
        return ports;
    }

    /** Stops the processes and waits for them. Call this when the command has exited. */
    void stop(Timeline timeline) {
        long exit = timeline.nanoTime();
        long onlyLastSince = exit;
        Set<Long> signalled = new HashSet<>();
        Set<Long> refused = new HashSet<>();
        while (true) {
            List<Remaining> remaining = listAgain().stream()
                    .filter(each -> !refused.contains(each.process().pid()))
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

    /** Lists the processes, runs the action that kills the command, and sends SIGKILL to the processes. */
    void kill(Runnable killCommand) {
        List<Remaining> remaining = listAgain();
        killCommand.run();
        remaining.forEach(each -> handle(each.process()).ifPresent(ProcessHandle::destroyForcibly));
    }

    /** Returns false if the process has exited, or if this user may not signal it. */
    private boolean terminate(ProcessEntry process) {
        if (handle(process).filter(ProcessHandle::destroy).isPresent()) {
            log.info("sent SIGTERM to a process of the command", "pid", process.pid(), "name", process.name());
            return true;
        }
        if (isRunning(process)) {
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
        return ProcessHandle.of(process.pid()).filter(any -> isRunning(process));
    }

    private static boolean isRunning(ProcessEntry process) {
        return ProcessEntry.of(process.pid())
                .filter(present -> DescendantRule.isSame(process, present))
                .isPresent();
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
