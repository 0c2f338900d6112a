package io.github.rollcall.clustercron.command;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * The program that does the work of one command. It can follow a wrapper such as {@code sudo}.
 *
 * @param name the file name of the program
 */
@NullMarked
record MainProgram(String name, List<String> arguments) {
    private static final Set<String> WRAPPERS = Set.of(
            "chronic", "chrt", "doas", "env", "flock", "ionice", "nice", "nohup", "runuser", "setsid", "sshpass",
            "stdbuf", "sudo", "taskset", "time", "timeout");

    /** These programs join their arguments into a line for another shell. */
    private static final Set<String> JOINING = Set.of("autossh", "clush", "parallel", "pdsh", "pssh", "ssh", "watch");

    private static final Set<String> SHELLS = Set.of("bash", "dash", "sh", "su");
    private static final Set<String> CONTAINER_CLIENTS =
            Set.of("docker", "docker-compose", "kubectl", "nerdctl", "podman");

    /** Returns the main program of a command that is not empty. */
    static MainProgram of(List<String> words) {
        int index = 0;
        if (WRAPPERS.contains(fileName(words.get(0)))) {
            // The options of a wrapper are not parsed. The first program that matters here is the main one.
            index = 1;
            while (index < words.size() && !isKnown(fileName(words.get(index)))) {
                index++;
            }
        }
        int main = index < words.size() ? index : 0;
        return new MainProgram(fileName(words.get(main)), words.subList(main + 1, words.size()));
    }

    /** rsync is known because its option {@code -e} is often followed by {@code ssh}. */
    private static boolean isKnown(String name) {
        return JOINING.contains(name)
                || SHELLS.contains(name)
                || CONTAINER_CLIENTS.contains(name)
                || Set.of("aws", "rsync", "systemctl", "systemd-run").contains(name);
    }

    static String fileName(String word) {
        return word.substring(word.lastIndexOf('/') + 1);
    }

    boolean joinsArguments() {
        return JOINING.contains(name);
    }

    /** Returns true if this is a client whose work runs in another process tree or on another host. */
    boolean startsWorkElsewhere() {
        if (CONTAINER_CLIENTS.contains(name)) {
            return hasArgument("exec|run|start|up");
        }
        return switch (name) {
            case "autossh", "clush", "pdsh", "pssh", "ssh" -> true;
            case "systemd-run" -> !hasArgument("--scope");
            case "systemctl" -> hasArgument("start");
            case "aws" -> hasArgument("run-task|send-command|submit-job|start-execution");
            default -> false;
        };
    }

    private boolean hasArgument(String pattern) {
        return arguments.stream().anyMatch(word -> word.matches(pattern));
    }
}
