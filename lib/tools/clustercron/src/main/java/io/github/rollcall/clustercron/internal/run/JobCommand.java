package io.github.rollcall.clustercron.internal.run;

import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.internal.SearchPath;
import io.github.rollcall.tool.internal.ShellText;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The command of a job. It normally runs with its arguments unchanged. If the arguments are those of the timer's variable, and the
 * variable has shell syntax, a shell runs the whole line, as it would under cron.
 *
 * <p>If a standard stream is closed, the installed clustercron gives the command {@code /dev/null} instead.
 */
@NullMarked
public final class JobCommand {
    /** What to do about a {@link #doubt}. */
    public static final String REMEDY = "put it in single quotes if that is intended, or else write sh -c 'COMMAND'";

    /** What to do about a {@link #dependenceOnScript}. */
    public static final String EXPLICIT_SHELL = "write sh -c 'COMMAND'";

    private static final String VARIABLE = "CLUSTERCRON_COMMAND";

    private final List<String> given;
    private final SearchPath path;
    private final Optional<ShellLine> line;

    private JobCommand(List<String> given, SearchPath path, Optional<ShellLine> line) {
        this.given = given;
        this.path = path;
        this.line = line;
    }

    /**
     * Returns the command.
     *
     * @param words the command and its arguments, or an empty list if there is nothing to run
     */
    public static JobCommand of(List<String> words, Map<String, String> variables) {
        SearchPath path = SearchPath.of(variables);
        String value = variables.get(VARIABLE);
        if (value == null || words.isEmpty() || MainProgram.of(words).joinsArguments()) {
            return new JobCommand(words, path, Optional.empty());
        }
        String text = value.strip().replaceFirst("^--\\s+", "");
        // A job that itself calls clustercron passes the variable on, but has another command.
        boolean isSource = withoutQuoting(text).equals(withoutQuoting(String.join("", words)));
        return new JobCommand(words, path, isSource ? Optional.of(new ShellLine(text, path)) : Optional.empty());
    }

    private static String withoutQuoting(String text) {
        return text.replaceAll("[\\s'\"\\\\]", "");
    }

    /** Returns the program to start and its arguments, or an empty list if there is nothing to run. */
    public List<String> words() {
        return shellSyntax().isPresent() ? line.orElseThrow().inShell() : given;
    }

    /** Returns the beginning of the first word, if that word is meant for a shell although no shell runs the command. */
    public Optional<ShellText> shellText() {
        List<String> words = words();
        return words.isEmpty() ? Optional.empty() : ShellText.of(words.get(0), path);
    }

    /** Returns the text because of which a shell runs the command, or empty if no shell does. */
    public Optional<String> shellSyntax() {
        return line.isPresent() ? line.get().syntax() : Optional.empty();
    }

    /** Describes text in the variable that is passed as an argument, although it may be meant for a shell. */
    public Optional<String> doubt() {
        return line.isPresent() && shellSyntax().isEmpty()
                ? line.get()
                        .doubtfulSyntax()
                        .map(text -> Printable.quote(text) + " in " + VARIABLE + " is passed as an argument")
                : Optional.empty();
    }

    /** Describes a line that a shell runs only because of the text of the user's script. */
    public Optional<String> dependenceOnScript() {
        return line.flatMap(ShellLine::decidingScript)
                .map(script -> VARIABLE + " is split into several commands only because of the text of the script "
                        + Printable.quote(script) + ", so an edit of that script can stop the later commands");
    }

    /** Describes a wildcard in the variable that no shell expands, although cron's shell would. */
    public Optional<String> literalWildcard() {
        return line.filter(any -> shellSyntax().isEmpty())
                .flatMap(ShellLine::wildcard)
                .map(word ->
                        Printable.quote(word) + " in " + VARIABLE + " is not expanded, because no shell runs the line");
    }

    /** Returns the files that the shell opens for the line. */
    public List<Redirection> redirections() {
        return shellSyntax().isPresent() ? line.orElseThrow().redirections() : List.of();
    }

    /** Returns an argument that is a shell's operator, if the command is not from the variable, which shows the quotes. */
    public Optional<String> operatorArgument() {
        return line.isPresent() || given.isEmpty() || MainProgram.of(given).joinsArguments()
                ? Optional.empty()
                : given.stream()
                        .filter(word -> word.matches("&&|\\|\\|?|[12&]?>>?(/.*)?|2>&1"))
                        .findFirst();
    }

    /** Returns the programs that must exist. */
    public List<String> programs() {
        Stream<String> inLine = shellSyntax().isPresent() ? line.orElseThrow().programs().stream() : Stream.empty();
        return Stream.concat(words().stream().limit(1), inLine).distinct().toList();
    }

    /** Returns the work that runs outside the processes of the run. */
    public List<RemoteWork> remoteWork() {
        return given.isEmpty() ? List.of() : RemoteWork.of(words(), path).toList();
    }

    public SearchPath path() {
        return path;
    }
}
