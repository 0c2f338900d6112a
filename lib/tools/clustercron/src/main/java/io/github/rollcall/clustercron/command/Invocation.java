package io.github.rollcall.clustercron.command;

import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.SearchPath;
import io.github.rollcall.tool.internal.ShellText;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * A program with its arguments, and the assignments before it. As in a crontab, {@code MODE=full ./job} sets a variable for the job.
 *
 * @param path where the program is searched, after the assignments
 */
@NullMarked
public record Invocation(List<String> assignments, List<String> command, SearchPath path) {
    private static final Pattern ASSIGNMENT = Pattern.compile("(?s)[A-Za-z_]\\w*+=.*");
    private static final int NOT_EXECUTABLE = 126;
    private static final int NOT_FOUND = 127;

    /** Splits words that are not empty. The last word, and the name of an existing program, are never assignments. */
    static Invocation of(List<String> words, SearchPath inherited) {
        SearchPath path = inherited;
        int count = 0;
        while (count < words.size() - 1
                && ASSIGNMENT.matcher(words.get(count)).matches()
                && !path.hasProgram(words.get(count))) {
            String assignment = words.get(count++);
            path = assignment.startsWith("PATH=") ? new SearchPath(assignment.substring("PATH=".length())) : path;
        }
        return new Invocation(words.subList(0, count), words.subList(count, words.size()), path);
    }

    /** Returns the name of the program, as it was given. */
    public String program() {
        return command.getFirst();
    }

    /** Returns the reason why the program cannot be started, if there is one. It never shows a value, which may be a secret. */
    Optional<RollcallException> obstacle() {
        List<Path> found;
        try {
            found = path.candidates(program());
        } catch (InvalidPathException notInThisLocale) {
            return Optional.empty();
        }
        if (found.isEmpty()) {
            String message = ShellText.of(program(), path)
                    .map(ShellText::startFailure)
                    .orElse("cannot start '" + program() + "': no such command");
            return Optional.of(new RollcallException(NOT_FOUND, message));
        }
        return found.stream().anyMatch(SearchPath::isExecutable)
                ? Optional.empty()
                : Optional.of(
                        new RollcallException(NOT_EXECUTABLE, "cannot start '" + program() + "': not executable"));
    }

    /**
     * Returns the words of the process to start.
     *
     * @throws RollcallException if env would not find the program; that would count as a run and use up the slot
     */
    List<String> processWords() {
        if (assignments.isEmpty()) {
            return command;
        }
        Optional<RollcallException> obstacle = obstacle();
        if (obstacle.isPresent()) {
            throw obstacle.get();
        }
        List<String> words = new ArrayList<>(List.of("/usr/bin/env"));
        words.addAll(assignments);
        if (program().contains("=")) {
            // env would read this name as another assignment, print the environment and exit with 0.
            words.addAll(List.of("/usr/bin/nice", "-n", "0"));
        }
        words.addAll(command);
        return words;
    }
}
