package io.github.rollcall.tool;

import io.github.rollcall.tool.internal.LogQueue;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.Consumer;

/** The local syslog, by logger(1), for the JDK has no such sockets. Once it does not work all goes to stderr. Thread-safe. */
final class Syslog implements Consumer<LogLine> {
    static final Duration PATIENCE = Duration.ofSeconds(5);

    private final String tag;
    private boolean isBroken;

    Syslog(String tag) {
        this.tag = tag;
    }

    @Override
    public void accept(LogLine line) {
        LogQueue.OF_PROCESS.submit(line.toString().length(), () -> write(line));
    }

    private synchronized void write(LogLine line) {
        isBroken = isBroken || !send(line);
        if (isBroken) {
            Log.print(line);
        }
    }

    /** Whether it was delivered; if not, logger writes the reason to stderr. */
    private boolean send(LogLine line) {
        // Not by PATH: that of a crontab, which expands nothing, often leaves the system's folders out.
        ProcessBuilder command = new ProcessBuilder(
                "/usr/bin/logger",
                "--tag=" + tag,
                "--id=" + ProcessHandle.current().pid(),
                "--priority=user." + line.levelName(),
                "--size=8KiB",
                // Or it would not say that nothing listens.
                "--socket-errors=on");
        try {
            Process logger = command.redirectOutput(Redirect.DISCARD)
                    .redirectError(Redirect.INHERIT)
                    .start();
            // Not as an argument: of these Java passes on what the locale has.
            try (OutputStream in = logger.getOutputStream()) {
                in.write(line.toString().getBytes(StandardCharsets.UTF_8));
            } catch (IOException ended) {
                // Its exit code says so.
            }
            boolean hasEnded = logger.waitFor(PATIENCE);
            logger.destroyForcibly();
            return hasEnded && logger.exitValue() == 0;
        } catch (IOException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
