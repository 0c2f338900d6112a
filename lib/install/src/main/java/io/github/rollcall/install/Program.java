package io.github.rollcall.install;

import io.github.rollcall.tool.CallerEnvironment;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;

/** Runs other programs to their end. */
final class Program {
    /** ETXTBSY, as the JDK reports it. */
    private static final Pattern TEXT_FILE_BUSY = Pattern.compile("error(=|: )26\\b");

    private static final int BUSY_ATTEMPTS = 100;
    private static final int BUSY_PAUSE_MILLIS = 100;

    private Program() {}

    /** @return what it has printed @throws IOException when it fails, with the last line that it has printed */
    static String run(List<String> line) throws IOException, InterruptedException {
        return run(new ProcessBuilder(line).redirectErrorStream(true));
    }

    /** Returns a builder for a program that gets the caller's environment, including its proxy and TLS settings for Java. */
    static ProcessBuilder inCallerEnvironment(List<String> line) {
        ProcessBuilder builder = new ProcessBuilder(line);
        CallerEnvironment.restore(builder.environment());
        return builder;
    }

    /** As {@link #run(List)}, of which only standard output counts where standard error goes elsewhere. */
    static String run(ProcessBuilder builder) throws IOException, InterruptedException {
        Process process = start(builder);
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            String last =
                    output.strip().lines().reduce((earlier, later) -> later).orElse("no output");
            throw new IOException(
                    builder.command().get(0) + " exited with " + process.exitValue() + ": " + last.strip());
        }
        return output;
    }

    /**
     * Linux does not execute a file that is open for writing. If another thread starts a process while this JVM writes a launcher,
     * that process briefly inherits the open file.
     */
    private static Process start(ProcessBuilder builder) throws IOException, InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                return builder.start();
            } catch (IOException e) {
                if (attempt == BUSY_ATTEMPTS
                        || !TEXT_FILE_BUSY
                                .matcher(String.valueOf(e.getMessage()))
                                .find()) {
                    throw e;
                }
                Thread.sleep(BUSY_PAUSE_MILLIS);
            }
        }
    }
}
