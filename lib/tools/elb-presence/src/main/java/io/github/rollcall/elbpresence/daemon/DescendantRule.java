package io.github.rollcall.elbpresence.daemon;

import io.github.rollcall.tool.internal.ProcessEntry;
import io.github.rollcall.tool.internal.ProcessEntry.OnSigterm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Chooses which of a command's descendants get SIGTERM after the command has exited, and when. A launcher such as {@code npm start} or
 * a shell can exit without stopping its server. One signal to all processes would cut requests off, because a master process must stop
 * its own workers. Pure.
 */
@NullMarked
final class DescendantRule {
    /** The launcher may have passed its signal on, so a process with a handler has this long to exit without another signal. */
    private static final Duration TIME_FOR_HANDLERS = Duration.ofSeconds(5);

    /** A logger has this long to write the last lines of its server, and to exit at the end of its input. */
    private static final Duration TIME_FOR_LOGGERS = Duration.ofSeconds(1);

    /** A child of a forking server has this long to finish its request. */
    private static final Duration TIME_FOR_REQUESTS = Duration.ofSeconds(30);

    /**
     * A descendant that is still running.
     *
     * @param process its present state
     * @param hadHandler whether it caught SIGTERM before the command was signalled
     * @param hasRequest whether it has a connection that was accepted on a port of one of its ancestors
     */
    record Remaining(ProcessEntry process, boolean hadHandler, boolean hasRequest) {
        /** Such a process is already stopping, and a second signal would kill it. */
        private boolean hasDroppedHandler() {
            return hadHandler && process.onSigterm() != OnSigterm.CAUGHT;
        }

        private boolean isChildOf(Remaining other) {
            return process.parent() == other.process.pid();
        }
    }

    private DescendantRule() {}

    /** Returns true if both entries describe one process. An ID alone can have been reused. */
    static boolean isSame(ProcessEntry listed, ProcessEntry present) {
        return listed.pid() == present.pid() && listed.start() == present.start();
    }

    /** Returns the present state of the known processes that still run, followed by their other descendants, parents first. */
    static List<ProcessEntry> tree(Collection<ProcessEntry> known, List<ProcessEntry> all) {
        List<ProcessEntry> tree = new ArrayList<>(all.stream()
                .filter(process -> known.stream().anyMatch(listed -> isSame(listed, process)))
                .toList());
        for (int i = 0; i < tree.size(); i++) {
            long parent = tree.get(i).pid();
            all.stream()
                    .filter(process -> process.parent() == parent && !tree.contains(process))
                    .forEach(tree::add);
        }
        return tree;
    }

    /** Returns true if a stop ends this descendant. It is left alone if it ignored SIGTERM or has left the command's session. */
    static boolean isToBeStopped(ProcessEntry listed, ProcessEntry present, ProcessEntry command) {
        return present.session() == command.session() && listed.onSigterm() != OnSigterm.IGNORED;
    }

    /** Returns true if no remaining process has a handler, children or a request. Such a process may be a logger, so it is signalled last. */
    static boolean onlyLastRemain(List<Remaining> remaining) {
        return remaining.stream().allMatch(candidate -> comesLast(candidate, remaining));
    }

    /**
     * Returns the processes that are due for SIGTERM, including those that were due before.
     *
     * @param sinceExit the time since the command's exit
     * @param onlyLastFor how long {@link #onlyLastRemain} has been true, or zero
     */
    static List<ProcessEntry> due(List<Remaining> remaining, Duration sinceExit, Duration onlyLastFor) {
        if (sinceExit.compareTo(TIME_FOR_HANDLERS) < 0 && remaining.stream().anyMatch(Remaining::hadHandler)) {
            return List.of();
        }
        return remaining.stream()
                .filter(candidate -> remaining.stream().noneMatch(candidate::isChildOf))
                .filter(candidate -> !candidate.hasDroppedHandler())
                .filter(candidate -> !candidate.hasRequest() || sinceExit.compareTo(TIME_FOR_REQUESTS) >= 0)
                .filter(candidate -> !comesLast(candidate, remaining) || onlyLastFor.compareTo(TIME_FOR_LOGGERS) >= 0)
                .map(Remaining::process)
                .toList();
    }

    private static boolean comesLast(Remaining candidate, List<Remaining> remaining) {
        return !candidate.hadHandler()
                && !candidate.hasRequest()
                && candidate.process().onSigterm() != OnSigterm.CAUGHT
                && remaining.stream().noneMatch(other -> other.isChildOf(candidate));
    }
}
