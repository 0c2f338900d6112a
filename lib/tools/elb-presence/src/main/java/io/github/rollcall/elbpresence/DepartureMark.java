package io.github.rollcall.elbpresence;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.StateFolders;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Remembers that a deregistration was sent to one target, until a registration has undone it. A file in the unit's state folder passes
 * this on to the next process. The file names the member, so a copy in a machine image has no effect. Thread-safe.
 */
@NullMarked
final class DepartureMark {
    private final Log log;
    private final Optional<Path> file;
    private volatile String member = "";

    /** Reads the mark of a target. Without a usable state folder, the mark lasts only as long as this process. */
    DepartureMark(Map<String, String> environment, String label) {
        log = Log.of(label);
        file = locate(environment, label);
        withFile(path -> member = Files.exists(path) ? Files.readString(path).strip() : "");
    }

    private static Optional<Path> locate(Map<String, String> environment, String label) {
        try {
            return StateFolders.file(environment, ".deregistered-" + URLEncoder.encode(label, UTF_8));
        } catch (InvalidPathException notOfTheLocale) {
            return Optional.empty();
        }
    }

    boolean isSetFor(Member own) {
        return member.equals(own.id());
    }

    /** A repeated deregistration does not write again, because a kill could then leave the file empty. */
    void set(Member own) {
        if (!isSetFor(own)) {
            member = own.id();
            withFile(path -> Files.writeString(path, own.id() + "\n"));
        }
    }

    void clear() {
        member = "";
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
