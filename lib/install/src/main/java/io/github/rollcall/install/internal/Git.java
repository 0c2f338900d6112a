package io.github.rollcall.install.internal;

import io.github.rollcall.tool.CallerEnvironment;
import io.github.rollcall.tool.Printable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Runs the {@code git} command in one folder, with the caller's credentials and settings. */
@NullMarked
public final class Git {
    /** These variables are set in a git hook, and would direct the commands to another repository. */
    private static final List<String> REPOSITORY_VARIABLES = List.of("GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE");

    private final Path folder;

    public Git(Path folder) {
        this.folder = folder;
    }

    /**
     * Runs git and returns its standard output.
     *
     * @throws IOException if git is not installed or fails; the message has git's reason, without credentials
     */
    public String run(String... arguments) throws IOException, InterruptedException {
        List<String> line = new ArrayList<>(List.of("git", "-C", folder.toString()));
        line.addAll(List.of(arguments));
        Path errors = Files.createTempFile("rollcall-git", ".log");
        try {
            ProcessBuilder builder = new ProcessBuilder(line).redirectError(errors.toFile());
            CallerEnvironment.restore(builder.environment());
            REPOSITORY_VARIABLES.forEach(builder.environment()::remove);
            Process git = builder.start();
            git.getOutputStream().close();
            String output = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (git.waitFor() != 0) {
                throw new IOException("git failed: " + reason(errors));
            }
            return output;
        } finally {
            Files.deleteIfExists(errors);
        }
    }

    /** Runs git and returns its output without surrounding white space, or nothing if git fails or prints nothing. */
    public Optional<String> query(String... arguments) throws InterruptedException {
        try {
            return Optional.of(run(arguments).strip()).filter(output -> !output.isEmpty());
        } catch (IOException unavailable) {
            return Optional.empty();
        }
    }

    /** Returns git's first error line. The lines after it are general advice. */
    private static String reason(Path errors) throws IOException {
        String text = new String(Files.readAllBytes(errors), StandardCharsets.UTF_8).strip();
        return Printable.withoutCredentials(text.lines()
                .map(String::strip)
                .filter(line -> line.startsWith("fatal:") || line.startsWith("error:") || line.startsWith("! "))
                .findFirst()
                .orElse(text));
    }
}
