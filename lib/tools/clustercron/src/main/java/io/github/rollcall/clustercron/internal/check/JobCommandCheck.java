package io.github.rollcall.clustercron.internal.check;

import io.github.rollcall.check.internal.Checklist;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.clustercron.internal.run.JobCommand;
import io.github.rollcall.clustercron.internal.run.Redirection;
import io.github.rollcall.clustercron.internal.run.RemoteWork;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.SearchPath;
import io.github.rollcall.tool.internal.ShellText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Checks that the command of a job could be started, without starting it. */
@NullMarked
public final class JobCommandCheck {
    /** The kernel reads this much of a script's first line. */
    private static final int FIRST_LINE_BYTES = 256;

    private static final SearchPath CRON_PATH = new SearchPath("/usr/bin:/bin");
    private static final String SETSID = "/usr/bin/setsid";

    private JobCommandCheck() {}

    /**
     * Adds the rows for a command, or none if there is nothing to run.
     *
     * @param timeout the value of {@code --timeout}
     */
    public static void add(Checklist list, JobCommand command, Optional<Duration> timeout) {
        command.programs()
                .forEach(name ->
                        list.add("command", () -> of(name, command.path().value())));
        ofLine(command).forEach(finding -> list.report("command line", finding));
        command.remoteWork().forEach(work -> list.report("work elsewhere", remote(work, timeout)));
    }

    /** Returns a warning if the job runs in a systemd unit that sets no {@code HOME}. systemd sets it only with {@code User=}. */
    public static Optional<Finding> ofHome(Map<String, String> variables) {
        boolean isInUnit = variables.containsKey("INVOCATION_ID");
        return isInUnit && variables.getOrDefault("HOME", "").isEmpty()
                ? Optional.of(Finding.warning(
                        "the job has no HOME, unlike under cron, so $HOME/backups means /backups",
                        "a drop-in with User= can change where an existing job writes, so follow"
                                + " docs/clustercron.md#with-a-systemd-timer"))
                : Optional.empty();
    }

    /** Returns the findings about the text of the command. */
    static List<Finding> ofLine(JobCommand command) {
        List<Finding> findings = new ArrayList<>();
        syntax(command).ifPresent(findings::add);
        command.dependenceOnScript().ifPresent(text -> findings.add(Finding.warning(text, JobCommand.EXPLICIT_SHELL)));
        command.literalWildcard().ifPresent(text -> findings.add(Finding.warning(text, JobCommand.REMEDY)));
        command.redirections().stream()
                .flatMap(redirection -> problem(redirection).stream())
                .distinct()
                .forEach(problem -> findings.add(Finding.warning(
                        problem + ", so the shell does not start the command that is redirected",
                        "change the redirection, or create the path for this user")));
        return findings;
    }

    private static Optional<String> problem(Redirection redirection) {
        Path target;
        try {
            target = Path.of(redirection.target());
        } catch (InvalidPathException notInThisLocale) {
            return Optional.empty();
        }
        Path required = Path.of(redirection.required());
        if (Files.notExists(required)) {
            return Optional.of(required + " does not exist");
        }
        if (redirection.direction() == Redirection.Direction.INPUT) {
            return Files.isReadable(target) ? Optional.empty() : Optional.of(target + " is not readable for this user");
        }
        if (Files.isDirectory(target)) {
            return Optional.of(target + " is a directory");
        }
        Path written = Files.exists(target) ? target : required;
        return Files.isWritable(written) ? Optional.empty() : Optional.of(written + " is not writable for this user");
    }

    private static Optional<Finding> syntax(JobCommand command) {
        return command.shellSyntax()
                .map(text -> Finding.ok(
                        command.words().get(0) + " runs the whole line, because it contains " + Printable.quote(text)))
                .or(() -> command.doubt().map(doubt -> Finding.warning(doubt, JobCommand.REMEDY)))
                .or(() -> command.operatorArgument()
                        .map(text -> Finding.warning(
                                Printable.quote(text) + " is passed as an argument, and no shell interprets it",
                                "write sh -c 'COMMAND' if it is meant for a shell")));
    }

    private static Finding remote(RemoteWork work, Optional<Duration> timeout) {
        Optional<Duration> limit = work.limit().filter(time -> timeout.isEmpty() || time.compareTo(timeout.get()) < 0);
        return limit.isPresent()
                ? Finding.ok(work.client() + " only starts the work, which has its own limit of "
                        + Durations.format(limit.get()))
                : Finding.warning(
                        work.client()
                                + " only starts the work, so --timeout and signals may not stop it, and runs can overlap",
                        "limit the work where it runs, to less than --timeout, as in 'docker exec NAME timeout -k 10 45m COMMAND'");
    }

    /**
     * Looks the command up as a run does.
     *
     * @param path the value of PATH
     */
    public static Finding of(String name, String path) {
        if (!SearchPath.isExecutable(Path.of(SETSID))) {
            return failed(SETSID + " is missing, and it starts every command", "install util-linux");
        }
        try {
            return lookUp(name, new SearchPath(path));
        } catch (InvalidPathException e) {
            return Finding.notChecked("the name or PATH is not valid in this locale");
        }
    }

    private static Finding lookUp(String name, SearchPath path) {
        Optional<ShellText> text = ShellText.of(name, path);
        if (text.isPresent()) {
            return failed(text.get().quoted() + " does not exist", text.get().remedy());
        }
        List<Path> found = path.candidates(name);
        if (found.isEmpty()) {
            return failed(
                    Printable.quote(name) + " does not exist" + (name.contains("/") ? "" : " in PATH"),
                    "install it, or give its full path");
        }
        Optional<Path> program = found.stream().filter(SearchPath::isExecutable).findFirst();
        if (program.isEmpty()) {
            return failed(found.get(0) + " is not executable for this user", "check its type, mode and owner");
        }
        boolean dependsOnPath =
                !name.contains("/") && CRON_PATH.candidates(name).isEmpty();
        String note = dependsOnPath ? "; cron finds it only if the crontab sets PATH" : "";
        return interpreterProblem(program.get(), path).orElse(Finding.ok(program.get() + " is executable" + note));
    }

    private static Optional<Finding> interpreterProblem(Path program, SearchPath path) {
        String line;
        try (InputStream in = Files.newInputStream(program)) {
            line = new String(in.readNBytes(FIRST_LINE_BYTES), StandardCharsets.UTF_8).split("[\n\0]", 2)[0];
        } catch (IOException e) {
            return Optional.of(Finding.notChecked(program
                    + " is executable, but cannot be read, which a script requires: " + RollcallException.reason(e)));
        }
        if (!line.startsWith("#!")) {
            return Optional.empty();
        }
        if (line.endsWith("\r")) {
            return Optional.of(failed(program + " has Windows line endings", "convert it with dos2unix"));
        }
        String[] words = line.substring(2).strip().split("[ \t]+", -1);
        boolean usesEnv = words[0].endsWith("/env") && words.length == 2 && words[1].matches("\\w[\\w.+-]*");
        return (usesEnv ? Stream.of(words) : Stream.of(words[0]))
                .filter(word -> !word.isEmpty() && !path.hasProgram(word))
                .findFirst()
                .map(word -> failed(
                        "the interpreter " + Printable.quote(word) + " of " + program + " is missing or not executable",
                        "install it, or correct the script's first line"));
    }

    private static Finding failed(String detail, String remedy) {
        return Finding.failed(ExitCode.CONFIG, detail, remedy);
    }
}
