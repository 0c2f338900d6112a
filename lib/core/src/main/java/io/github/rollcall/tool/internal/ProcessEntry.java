package io.github.rollcall.tool.internal;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * A live process, as {@code /proc/PID/stat} describes it.
 *
 * @param name the first 15 bytes of the name of its program
 * @param start the clock ticks between the boot and its start
 */
@NullMarked
public record ProcessEntry(
        long pid, String name, long parent, long group, long session, long start, OnSigterm onSigterm) {
    /** What the process does with SIGTERM. */
    public enum OnSigterm {
        DEFAULT,
        CAUGHT,
        IGNORED
    }

    // These are positions among the fields that follow the name.
    private static final int THREADS = 17;
    private static final int START = 19;
    private static final int IGNORED_SIGNALS = 30;
    private static final int CAUGHT_SIGNALS = 31;

    /** The bit of signal 15 in those masks. */
    private static final long SIGTERM = 1L << 14;

    /** Lists the processes that this user can see. A process that has exited is left out, even if it has not been reaped. */
    public static List<ProcessEntry> all() {
        List<ProcessEntry> entries = new ArrayList<>();
        try (DirectoryStream<Path> folders = Files.newDirectoryStream(Path.of("/proc"), "[0-9]*")) {
            for (Path folder : folders) {
                read(folder).ifPresent(entries::add);
            }
        } catch (IOException e) {
            throw RollcallException.of(ExitCode.UNAVAILABLE, "cannot list the processes", e);
        }
        return entries;
    }

    /** Returns the process that has this ID, under the same conditions as {@link #all}. */
    public static Optional<ProcessEntry> of(long pid) {
        return read(Path.of("/proc", String.valueOf(pid)));
    }

    private static Optional<ProcessEntry> read(Path folder) {
        String stat;
        try {
            stat = Files.readString(folder.resolve("stat"), StandardCharsets.ISO_8859_1);
        } catch (IOException exited) {
            return Optional.empty();
        }
        // The name is in parentheses and can contain any character.
        String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", -1);
        if (fields.length <= CAUGHT_SIGNALS) {
            return Optional.empty();
        }
        // A process whose first thread has exited is shown as a zombie while its other threads run.
        boolean hasExited = fields[0].equals("X") || (fields[0].equals("Z") && Long.parseLong(fields[THREADS]) <= 1);
        return hasExited
                ? Optional.empty()
                : Optional.of(new ProcessEntry(
                        Long.parseLong(folder.getFileName().toString()),
                        stat.substring(stat.indexOf('(') + 1, stat.lastIndexOf(')')),
                        Long.parseLong(fields[1]),
                        Long.parseLong(fields[2]),
                        Long.parseLong(fields[3]),
                        Long.parseLong(fields[START]),
                        onSigterm(fields)));
    }

    private static OnSigterm onSigterm(String[] fields) {
        if ((Long.parseUnsignedLong(fields[CAUGHT_SIGNALS]) & SIGTERM) != 0) {
            return OnSigterm.CAUGHT;
        }
        return (Long.parseUnsignedLong(fields[IGNORED_SIGNALS]) & SIGTERM) != 0 ? OnSigterm.IGNORED : OnSigterm.DEFAULT;
    }
}
