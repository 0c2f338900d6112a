package io.github.rollcall.clustercron.check;

import io.github.rollcall.check.internal.Checklist;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.clustercron.command.Invocation;
import io.github.rollcall.clustercron.command.JobCommand;
import io.github.rollcall.clustercron.command.RemoteWork;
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
import java.util.List;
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
        if (command.isEmpty()) {
            return;
        }
        Optional<RollcallException> refusal = command.refusal();
        if (refusal.isPresent()) {
            list.report("command", Finding.failed(refusal.get()));
            return;
        }
        Invocation invocation = command.invocation();
        list.add("command", () -> of(invocation.program(), invocation.path().value()));
        if (command.needsShell()) {
            list.report(
                    "command line",
                    Finding.notChecked("bash runs the line, so its programs and files are not checked"));
        }
        command.operatorArgument()
                .ifPresent(text -> list.report(
                        "command line",
                        Finding.warning(
                                Printable.quote(text) + " is passed as an argument, and no shell interprets it",
                                "if it is meant for a shell, put the whole command in one pair of quotes")));
        command.remoteWork().ifPresent(work -> list.report("work elsewhere", remote(work, timeout)));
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
