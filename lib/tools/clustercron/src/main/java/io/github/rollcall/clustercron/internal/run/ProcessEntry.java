package io.github.rollcall.clustercron.internal.run;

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
 * @param start the clock ticks between the boot and its start
 */
@NullMarked
record ProcessEntry(long pid, long parent, long group, long session, long start) {
    // These are positions among the fields that follow the name.
    private static final int THREADS = 17;
    private static final int START = 19;

    /** Lists the processes that this user can see. A process that has exited is left out, even if it has not been reaped. */
    static List<ProcessEntry> all() {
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

    private static Optional<ProcessEntry> read(Path folder) {
        String stat;
        try {
            stat = Files.readString(folder.resolve("stat"), StandardCharsets.ISO_8859_1);
        } catch (IOException exited) {
            return Optional.empty();
        }
        // The name is in parentheses and can contain any character.
        String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", -1);
        if (fields.length <= START) {
            return Optional.empty();
        }
        // A process whose first thread has exited is shown as a zombie while its other threads run.
        boolean hasExited = fields[0].equals("X") || (fields[0].equals("Z") && Long.parseLong(fields[THREADS]) <= 1);
        return hasExited
                ? Optional.empty()
                : Optional.of(new ProcessEntry(
                        Long.parseLong(folder.getFileName().toString()),
                        Long.parseLong(fields[1]),
                        Long.parseLong(fields[2]),
                        Long.parseLong(fields[3]),
                        Long.parseLong(fields[START])));
    }
}
