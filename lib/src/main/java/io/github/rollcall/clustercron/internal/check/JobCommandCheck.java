package io.github.rollcall.clustercron.internal.check;

import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Checks that the command of a job could be started, without starting it. */
@NullMarked
public final class JobCommandCheck {
    /** The kernel reads this much of a script's first line. */
    private static final int FIRST_LINE_BYTES = 256;

    private static final String CRON_PATH = "/usr/bin:/bin";
    private static final String SETSID = "/usr/bin/setsid";

    private JobCommandCheck() {}

    /**
     * Looks the command up as a run does.
     *
     * @param path the value of PATH
     */
    public static Finding of(String name, String path) {
        if (!isExecutable(Path.of(SETSID))) {
            return failed(SETSID + " is missing, and it starts every command", "install util-linux");
        }
        try {
            return lookUp(name, path);
        } catch (InvalidPathException e) {
            return Finding.notChecked("the name or PATH is not valid in this locale");
        }
    }

    private static Finding lookUp(String name, String path) {
        List<Path> found = candidates(name, path);
        if (found.isEmpty()) {
            return failed(
                    Printable.quote(name) + " does not exist" + (name.contains("/") ? "" : " in PATH"),
                    "install it, or give its full path");
        }
        Optional<Path> program =
                found.stream().filter(JobCommandCheck::isExecutable).findFirst();
        if (program.isEmpty()) {
            return failed(found.get(0) + " is not executable for this user", "check its type, mode and owner");
        }
        boolean dependsOnPath =
                !name.contains("/") && candidates(name, CRON_PATH).isEmpty();
        String note = dependsOnPath ? "; cron finds it only if the crontab sets PATH" : "";
        return interpreterProblem(program.get(), path).orElse(Finding.ok(program.get() + " is executable" + note));
    }

    private static List<Path> candidates(String name, String path) {
        Stream<String> folders = name.contains("/") ? Stream.of("") : Stream.of(path.split(":", -1));
        return folders.map(folder -> Path.of(folder, name))
                .filter(Files::exists)
                .toList();
    }

    private static boolean isExecutable(Path file) {
        return Files.isRegularFile(file) && Files.isExecutable(file);
    }

    private static Optional<Finding> interpreterProblem(Path program, String path) {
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
                .filter(word ->
                        !word.isEmpty() && candidates(word, path).stream().noneMatch(JobCommandCheck::isExecutable))
                .findFirst()
                .map(word -> failed(
                        "the interpreter " + Printable.quote(word) + " of " + program + " is missing or not executable",
                        "install it, or correct the script's first line"));
    }

    private static Finding failed(String detail, String remedy) {
        return Finding.failed(ExitCode.CONFIG, detail, remedy);
    }
}
