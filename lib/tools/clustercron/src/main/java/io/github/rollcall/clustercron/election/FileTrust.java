package io.github.rollcall.clustercron.election;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Rejects files that another user could have written. Such a file must not decide whether root's job runs, or what it writes. */
@NullMarked
public final class FileTrust {
    private static final int WRITABLE_BY_ALL = 0002;

    private FileTrust() {}

    /**
     * Checks that the file belongs to this user or to root, and that it is not world-writable.
     *
     * @throws IOException with the reason if the file is not trusted or cannot be examined
     */
    public static void check(Path file, LinkOption... links) throws IOException {
        Map<String, Object> attributes = Files.readAttributes(file, "unix:uid,mode", links);
        Object user = Files.getAttribute(Path.of("/proc/self"), "unix:uid");
        if (!List.of(0, user).contains(attributes.get("uid"))) {
            throw new FileSystemException(file.toString(), null, "belongs to another user");
        }
        if (attributes.get("mode") instanceof Integer mode && (mode & WRITABLE_BY_ALL) != 0) {
            throw new FileSystemException(file.toString(), null, "can be written to by others");
        }
    }
}
