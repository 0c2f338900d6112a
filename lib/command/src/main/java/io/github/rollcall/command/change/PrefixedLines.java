package io.github.rollcall.command.change;

import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.internal.StatusLine;
import io.github.rollcall.tool.internal.Timeline;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/** Copies the output of one of several commands, and starts each line with the ID of its host. It does not decode the text. */
@NullMarked
final class PrefixedLines {
    /** A longer line is split, so that an output without line ends cannot fill the memory. */
    private static final int LONGEST_LINE = 1 << 20;

    /** A process that the command has left in the background can keep the pipe open for ever. */
    private static final Duration AFTER_EXIT = Duration.ofSeconds(1);

    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    private final byte[] prefix;
    private final PrintStream target;
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();

    /** Is odd while the copy is writing, and grows with each write. */
    private final AtomicLong activity = new AtomicLong();

    PrefixedLines(String host, InputStream source, PrintStream target, Timeline time) {
        prefix = (host + ": ").getBytes(StandardCharsets.UTF_8);
        this.target = target;
        time.start("output", () -> copy(source));
    }

    private void copy(InputStream source) {
        byte[] buffer = new byte[8192];
        try (source) {
            for (int count = source.read(buffer); count >= 0; count = source.read(buffer)) {
                activity.incrementAndGet();
                append(buffer, count);
                activity.incrementAndGet();
            }
        } catch (IOException closed) {
            Log.of("command").trace(closed);
        } finally {
            endLastLine();
            ended.complete(true);
        }
    }

    private synchronized void append(byte[] buffer, int count) {
        ByteArrayOutputStream whole = new ByteArrayOutputStream();
        for (int i = 0; i < count; i++) {
            if (buffer[i] != '\n') {
                line.write(buffer[i]);
            }
            if (buffer[i] == '\n' || line.size() == LONGEST_LINE) {
                whole.writeBytes(prefix);
                whole.writeBytes(line.toByteArray());
                whole.write('\n');
                line.reset();
            }
        }
        if (whole.size() > 0) {
            StatusLine.STDERR.above(() -> target.write(whole.toByteArray(), 0, whole.size()));
        }
    }

    private synchronized void endLastLine() {
        if (line.size() > 0) {
            append(new byte[] {'\n'}, 1);
        }
    }

    /** Waits until the output of a command that has exited is copied, however slow its reader is. */
    void awaitEnd(Timeline time) {
        do {
            time.await(AFTER_EXIT, ended);
        } while (!ended.isDone() && activity.get() % 2 == 1);
        endLastLine();
    }
}
