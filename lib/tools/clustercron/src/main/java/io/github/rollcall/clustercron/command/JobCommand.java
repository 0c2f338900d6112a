package io.github.rollcall.clustercron.command;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.SearchPath;
import java.nio.file.InvalidPathException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * The command of a job. Several arguments run unchanged, after any leading assignments. A single argument that names no existing file is a command line. A line of
 * plain words runs directly, so that a missing program leaves the slot free. Bash runs any other line, with {@code pipefail}.
 *
 * <p>If a standard stream is closed, the installed clustercron gives the command {@code /dev/null} instead.
 */
@NullMarked
public final class JobCommand {
    private static final String VARIABLE = "CLUSTERCRON_COMMAND";
    private static final String BASH = "bash";
    /** Matches a character that is special to a shell. An equals sign is special only in the first word. */
    private static final Pattern SPECIAL = Pattern.compile("[|&;<>()`\n$\\\\\"'*?\\[\\]#~{}!]|^[^\\s=]*+=");

    /** Matches a line that starts with one of the shell's own commands that can run a job. */
    private static final Pattern BUILTIN = Pattern.compile("(exec|command|builtin|eval|source|time|[.:])(?=\\s|$)");

    private static final Pattern PIPE = Pattern.compile("(?<!\\|)\\|(?!\\|)");
    /** Matches an ampersand at which a shell would cut an argument, as in {@code ?a=1&b=2}. The line would then exit with 0. */
    private static final Pattern CUT = Pattern.compile("[^\\s&|<>]&[^\\s&>)]");

    private static final Pattern QUOTED = Pattern.compile("(?s)\\\\.|'[^']*+'|\"(?:\\\\.|[^\"\\\\]++)*+\"");

    private final List<String> given;
    private final Map<String, String> variables;
    private final SearchPath path;
    private final Optional<String> line;

    private JobCommand(List<String> given, Map<String, String> variables) {
        this.given = given;
        this.variables = variables;
        path = SearchPath.of(variables);
        line = given.size() == 1 && !namesFile(given.get(0), path)
                ? Optional.of(asLine(given.get(0)))
                : Optional.empty();
    }

    /**
     * Returns the command.
     *
     * @param arguments the arguments after the fleet. A leading {@code --} is dropped, because the other tools accept one.
     */
    public static JobCommand of(List<String> arguments, Map<String, String> variables) {
        boolean hasSeparator = !arguments.isEmpty() && arguments.get(0).equals("--");
        return new JobCommand(arguments.subList(hasSeparator ? 1 : 0, arguments.size()), variables);
    }

    private static boolean namesFile(String argument, SearchPath path) {
        try {
            return !argument.isEmpty() && !path.candidates(argument).isEmpty();
        } catch (InvalidPathException notInThisLocale) {
            return false;
        }
    }

    private static String asLine(String text) {
        return text.strip().replaceFirst("^--(\\s++|$)", "");
    }

    /** Returns the program to start and its arguments, or an empty list if there is nothing to run. */
    public List<String> words() {
        if (line.isEmpty()) {
            return given;
        }
        return needsShell() ? inBash(line.get()) : split(line.get());
    }

    /** Returns {@link #words} with the guard that a pipe needs. Without its traps, Bash can replace itself with the job's program. */
    public List<String> guardedWords() {
        return line.filter(text -> PIPE.matcher(unquoted(text)).find())
                .map(text -> inBash(ClosedPipeGuard.around(text)))
                .orElseGet(this::words);
    }

    private static List<String> inBash(String script) {
        return List.of(BASH, "-o", "pipefail", "-c", script);
    }

    /** Returns the program and the assignments of a command that is not empty. */
    public Invocation invocation() {
        return Invocation.of(words(), path);
    }

    private static List<String> split(String text) {
        return text.isBlank() ? List.of() : List.of(text.strip().split("[ \t]++"));
    }

    /** Returns true if there is nothing to run. */
    public boolean isEmpty() {
        return words().isEmpty();
    }

    /** Returns true if the command is a line that Bash runs. */
    public boolean needsShell() {
        return line.filter(text -> SPECIAL.matcher(text).find() || startsWithBuiltin(text))
                .isPresent();
    }

    private boolean startsWithBuiltin(String text) {
        Matcher builtin = BUILTIN.matcher(text);
        return builtin.lookingAt() && !path.hasProgram(builtin.group());
    }

    /** Returns the reason why no node may start this command, if there is one. It never quotes the line, which may hold a secret. */
    public Optional<RollcallException> refusal() {
        if (isSplitByUnit()) {
            return refused(
                    "the unit splits " + VARIABLE + " into words, so no shell would interpret the line",
                    "write ${" + VARIABLE + "} with braces in ExecStart=, and run 'systemctl daemon-reload'");
        }
        if (!needsShell()) {
            return Optional.empty();
        }
        if (CUT.matcher(unquoted(line.orElseThrow())).find()) {
            return refused(
                    "an unquoted & seems to be a part of an argument, and bash would cut the argument there",
                    "quote that argument. If the character is meant for the shell, put a space after it");
        }
        return path.hasProgram(BASH)
                ? Optional.empty()
                : refused(
                        "the command line needs bash, which is not in PATH",
                        "install bash, or give sh, -c and the line as three arguments");
    }

    private static Optional<RollcallException> refused(String problem, String remedy) {
        return Optional.of(RollcallException.withRemedy(ExitCode.CONFIG, problem, remedy, null));
    }

    /** systemd interprets quotes as a shell does, but would pass any other special character as a part of an argument. */
    private boolean isSplitByUnit() {
        String text = asLine(variables.getOrDefault(VARIABLE, ""));
        // A job that itself calls clustercron passes the variable on, but has another command.
        return given.size() > 1
                && withoutQuoting(text).equals(withoutQuoting(String.join("", given)))
                && SPECIAL.matcher(unquoted(text)).find();
    }

    /** Replaces each quoted part with a plain character. */
    private static String unquoted(String text) {
        return QUOTED.matcher(text).replaceAll("_");
    }

    private static String withoutQuoting(String text) {
        return text.replaceAll("[\\s'\"\\\\]", "");
    }

    /** Returns one of several arguments that looks like a shell's operator. */
    public Optional<String> operatorArgument() {
        return given.size() < 2 || MainProgram.of(invocation().command()).joinsArguments()
                ? Optional.empty()
                : given.stream()
                        .filter(word -> word.matches("&&|\\|\\|?|[12&]?>>?(/.*)?|2>&1"))
                        .findFirst();
    }

    /** Returns the work that a command without a shell starts outside the processes of the run. */
    public Optional<RemoteWork> remoteWork() {
        return isEmpty() ? Optional.empty() : RemoteWork.of(invocation().command());
    }
}
