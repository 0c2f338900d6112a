package io.github.rollcall.lbmanager;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Finds out whether a person typed the command of this process. A script inherits its terminal, so a terminal alone proves
 * nothing. An interactive shell makes each typed command the leader of the terminal's foreground process group.
 */
@NullMarked
final class TypedCommand {
    /** These programs run a command as their child, so they lead the process group in its place. */
    private static final Set<String> WRAPPERS = Set.of("sudo", "doas", "su", "runuser", "timeout", "time");

    private static final Set<String> SHELLS = Set.of("sh", "ash", "dash", "bash", "ksh", "zsh", "fish");
    private static final Set<String> SHELL_OPTIONS_WITH_VALUE =
            Set.of("--rcfile", "--init-file", "-o", "+o", "-O", "+O");

    private TypedCommand() {}

    /** Returns true if this process, or a wrapper such as sudo that runs it, was started at a prompt. */
    static boolean isThisProcess() {
        ProcessHandle job = ProcessHandle.current();
        Optional<ProcessHandle> parent = job.parent();
        while (parent.isPresent() && WRAPPERS.contains(program(words(parent.get())))) {
            job = parent.get();
            parent = job.parent();
        }
        List<String> caller = parent.map(TypedCommand::words).orElse(List.of());
        // A script also creates foreground process groups after "set -m".
        return !runsScript(caller) && leadsForeground(job).orElse(SHELLS.contains(program(caller)));
    }

    /** The result is empty on a system without Linux's {@code /proc}. */
    private static Optional<Boolean> leadsForeground(ProcessHandle process) {
        return read(process, "stat").map(stat -> {
            // The fields after the name are the state, the parent, the group, the session, the terminal and its
            // foreground group.
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
            String pid = String.valueOf(process.pid());
            return fields[2].equals(pid) && fields[5].equals(pid);
        });
    }

    private static boolean runsScript(List<String> command) {
        if (!SHELLS.contains(program(command))) {
            return false;
        }
        for (int i = 1; i < command.size(); i++) {
            String word = command.get(i);
            if (word.matches("-[a-z]*[cis][a-z]*")) {
                return false;
            }
            if (!word.startsWith("-")
                    && !word.startsWith("+")
                    && !SHELL_OPTIONS_WITH_VALUE.contains(command.get(i - 1))) {
                return true;
            }
        }
        return false;
    }

    /** Returns the program's name without its folder, and without the hyphen that marks a login shell. */
    private static String program(List<String> command) {
        return command.isEmpty() ? "" : command.get(0).replaceFirst("^(.*/|-)", "");
    }

    /** Unlike {@link ProcessHandle#info}, {@code /proc} also shows the command of another user's process, such as sudo. */
    private static List<String> words(ProcessHandle process) {
        return read(process, "cmdline")
                .map(line -> List.of(line.split("\0")))
                .or(() -> process.info().commandLine().map(line -> List.of(line.split(" "))))
                .orElse(List.of());
    }

    private static Optional<String> read(ProcessHandle process, String file) {
        try {
            Path path = Path.of("/proc", String.valueOf(process.pid()), file);
            return Optional.of(Files.readString(path, StandardCharsets.ISO_8859_1));
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
