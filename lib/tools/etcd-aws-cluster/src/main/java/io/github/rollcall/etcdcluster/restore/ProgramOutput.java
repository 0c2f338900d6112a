package io.github.rollcall.etcdcluster.restore;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** The file that receives the output of etcd or its restore command while they work on a backup. */
@NullMarked
record ProgramOutput(Path file) {
    private static final int MAX_OUTPUT_BYTES = 256 * 1024;
    private static final int MAX_REASON_CHARS = 400;

    /** Failures with these messages are caused by the host, and say nothing about the backup. */
    private static final Pattern HOST_FAULT = Pattern.compile(
            "no space left|quota exceeded|file too large|read-only file system|cannot allocate memory"
                    + "|out of memory|address already in use|permission denied|too many open files|unsupported|input/output error");

    /** The snapshot has passed the checks of its digest and its structure, so only these messages are evidence of damage. */
    private static final Pattern DAMAGE = Pattern.compile("panic|corrupt|checksum|sha256|invalid database|unmarshal");

    /** Exit codes above this one report a signal, such as that of the kernel's out-of-memory killer. */
    private static final int SIGNALLED = 128;

    /** Sends both output streams of a program to the file. */
    public ProcessBuilder redirect(ProcessBuilder program) {
        return program.redirectErrorStream(true).redirectOutput(file.toFile());
    }

    /** Returns the program's error line, or else its last line. */
    public String reason() throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            List<String> lines = new String(in.readNBytes(MAX_OUTPUT_BYTES), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank())
                    .toList();
            String line = lines.stream()
                    .filter(text -> text.startsWith("Error:") || text.startsWith("panic:"))
                    .findFirst()
                    .orElse(lines.isEmpty() ? "no output" : lines.get(lines.size() - 1));
            return line.substring(0, Math.min(line.length(), MAX_REASON_CHARS));
        }
    }

    /** Returns the failure of a program that has exited. Its exit code is 65 if the data is the reason, and otherwise 75. */
    public RollcallException failure(String problem, int exit) throws IOException {
        String reason = reason();
        String words = reason.toLowerCase(Locale.ROOT);
        boolean isDamage = exit <= SIGNALLED
                && !HOST_FAULT.matcher(words).find()
                && DAMAGE.matcher(words).find();
        return new RollcallException(
                isDamage ? ExitCode.DATA : ExitCode.TEMPORARY, problem + " (exit code " + exit + "): " + reason);
    }
}
