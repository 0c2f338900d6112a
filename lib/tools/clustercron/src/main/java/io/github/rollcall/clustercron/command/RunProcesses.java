package io.github.rollcall.clustercron.command;

import io.github.rollcall.process.ChildProcess;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.ProcessEntry;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * The processes of one run: the session of each attempt, and the sessions that their descendants create. A process group is not
 * enough, because programs such as {@code timeout} start their own. Thread-safe.
 */
@NullMarked
final class RunProcesses {
    private static final Duration POLL = Duration.ofMillis(100);

    private final Consumer<Set<Long>> listener;
    private final Set<Long> sessions = new HashSet<>();
    /** When the leader of each session started, if it was alive at the last scan. */
    private final Map<Long, Long> leaderStarts = new HashMap<>();
    /** The running attempts by their process IDs, which are also the IDs of their sessions. */
    private final Map<Long, ChildProcess> attempts = new HashMap<>();

    /**
     * Creates an empty set.
     *
     * @param listener receives the IDs of the sessions whenever they change
     */
    RunProcesses(Consumer<Set<Long>> listener) {
        this.listener = listener;
    }

    synchronized void add(ChildProcess attempt) {
        attempts.put(attempt.process().pid(), attempt);
        sessions.add(attempt.process().pid());
        listener.accept(Set.copyOf(sessions));
    }

    /** Finds the live processes. It forgets empty sessions, because the kernel can reuse their IDs. */
    private List<ProcessEntry> scan() {
        if (sessions.isEmpty()) {
            return List.of();
        }
        Set<Long> before = Set.copyOf(sessions);
        Set<Long> running = new HashSet<>();
        attempts.forEach((pid, attempt) -> {
            if (attempt.process().isAlive()) {
                running.add(pid);
            }
        });
        List<ProcessEntry> found = members(running);
        if (found.isEmpty()) {
            // A listing can miss a process that forks and exits during it, so a second listing confirms the result.
            found = members(running);
        }
        sessions.retainAll(running);
        leaderStarts.clear();
        for (ProcessEntry process : found) {
            sessions.add(process.session());
            if (process.pid() == process.session()) {
                leaderStarts.put(process.pid(), process.start());
            }
        }
        attempts.keySet().retainAll(running);
        if (!sessions.equals(before)) {
            listener.accept(Set.copyOf(sessions));
        }
        return found;
    }

    /** Lists the processes of the known sessions, and their descendants. */
    private List<ProcessEntry> members(Set<Long> runningAttempts) {
        List<ProcessEntry> all = ProcessEntry.all();
        // If a new process has the ID of a session, that session has ended.
        all.stream()
                .filter(process -> !runningAttempts.contains(process.pid())
                        && leaderStarts.getOrDefault(process.pid(), -1L) != process.start())
                .forEach(process -> sessions.remove(process.pid()));
        Map<Long, ProcessEntry> found = new HashMap<>();
        for (int known = -1; known != found.size(); ) {
            known = found.size();
            for (ProcessEntry process : all) {
                if (sessions.contains(process.session()) || found.containsKey(process.parent())) {
                    found.put(process.pid(), process);
                    sessions.add(process.session());
                }
            }
        }
        return List.copyOf(found.values());
    }

    /** Call this before a long wait, during which the ID of an empty session could be reused. */
    void forgetEmptySessions() {
        var _ = isEmpty();
    }

    /** Sends a signal to every process once. It is sent to whole process groups, so that a new child does not escape it. */
    synchronized void signal(String name) {
        List<ProcessEntry> live;
        try {
            live = scan();
        } catch (RollcallException e) {
            Log.of("clustercron").error(e.getMessage() + "; only the command's process group gets SIG" + name);
            live = List.of();
        }
        Set<Long> groups = new HashSet<>();
        live.forEach(process -> groups.add(process.group()));
        // An attempt that has only just started has no session yet.
        attempts.forEach((pid, attempt) -> {
            if (!groups.contains(pid)) {
                attempt.signal(name);
            }
        });
        if (groups.isEmpty()) {
            return;
        }
        List<String> kill = new ArrayList<>(List.of("/bin/sh", "-c", "kill -s \"$0\" -- \"$@\" 2>/dev/null", name));
        groups.forEach(group -> kill.add("-" + group));
        try {
            new ProcessBuilder(kill).start().waitFor();
        } catch (IOException cannotStart) {
            // The process limit is reached, or Java was upgraded. The JDK itself can send only TERM and KILL.
            live.forEach(process -> ProcessHandle.of(process.pid())
                    .ifPresent(name.equals("KILL") ? ProcessHandle::destroyForcibly : ProcessHandle::destroy));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits until no process is left. Returns false if there still is one after the given time. */
    boolean endWithin(Duration time) {
        long begin = System.nanoTime();
        while (!isEmpty()) {
            if (Duration.ofNanos(System.nanoTime() - begin).compareTo(time) >= 0
                    || Thread.currentThread().isInterrupted()) {
                return false;
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
        return true;
    }

    /** Returns false if a process is left, or if that cannot be determined. */
    private synchronized boolean isEmpty() {
        try {
            return scan().isEmpty() && sessions.isEmpty();
        } catch (RollcallException e) {
            Log.of("clustercron").debug(String.valueOf(e.getMessage()));
            return false;
        }
    }
}
