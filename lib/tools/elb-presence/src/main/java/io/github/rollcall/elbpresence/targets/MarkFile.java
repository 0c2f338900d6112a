package io.github.rollcall.elbpresence.targets;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.StateFile;
import io.github.rollcall.tool.internal.StateFolders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * One line that a file in the unit's state folder passes on to the next process. Without a usable state folder, the line lasts only as
 * long as this process. Thread-safe.
 */
@NullMarked
public final class MarkFile {
    private final Log log;
    private final Optional<Path> file;
    private volatile String line = "";

    /** Reads the file with this name. */
    public MarkFile(Map<String, String> environment, String name, Log log) {
        this.log = log;
        file = locate(environment, name);
        withFile(path -> line = Files.exists(path) ? Files.readString(path).strip() : "");
    }

    private static Optional<Path> locate(Map<String, String> environment, String name) {
        try {
            return StateFolders.file(environment, name);
        } catch (InvalidPathException notOfTheLocale) {
            return Optional.empty();
        }
    }

    /** Returns an empty string if the mark is not set. */
    public String line() {
        return line;
    }

    /** Does not wait for the disk, because that would delay a deregistration or a restart. */
    public void set(String text) {
        if (!line.equals(text)) {
            line = text;
            withFile(path -> StateFile.at(path).writeWithoutSync((text + "\n").getBytes(UTF_8)));
        }
    }

    public void clear() {
        line = "";
        withFile(Files::deleteIfExists);
    }

    private interface FileAction {
        void run(Path path) throws IOException;
    }

    private void withFile(FileAction action) {
        file.ifPresent(path -> {
            try {
                action.run(path);
            } catch (IOException e) {
                log.debug("cannot use " + path + ": " + RollcallException.reason(e));
            }
        });
    }
}
