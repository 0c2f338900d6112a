package io.github.rollcall.tool.internal;

import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.NullMarked;

/**
 * Replaces a small file atomically. A reader sees the old or the new content, even if the write fails or the process is killed.
 * It also works on an interrupted thread. Immutable.
 */
@NullMarked
public final class StateFile {
    /** Sets attributes of the new file before it replaces the old one. */
    @FunctionalInterface
    public interface Attributes {
        void setOn(Path next) throws IOException;
    }

    private final Path path;
    private final String mode;
    private final Attributes attributes;

    private StateFile(Path path, String mode, Attributes attributes) {
        this.path = path;
        this.mode = mode;
        this.attributes = attributes;
    }

    /** Returns a writer for a file whose mode follows the umask. The folder must exist. */
    public static StateFile at(Path path) {
        return new StateFile(path, "rw-rw-rw-", next -> {});
    }

    /** Returns a writer that creates the file with access only for its owner. */
    public StateFile ownerOnly() {
        return new StateFile(path, "rw-------", attributes);
    }

    public StateFile with(Attributes attributes) {
        return new StateFile(path, mode, attributes);
    }

    /** Waits until the content is on the disk, so that a power loss leaves the old or the new content. */
    public void write(byte[] content) throws IOException {
        replace(content, WRITE, SYNC);
    }

    /**
     * Does not wait for the disk, so a power loss can leave the file empty. Use it only if the wait would delay a deregistration, and
     * the reader treats an empty file like a missing one.
     */
    public void writeWithoutSync(byte[] content) throws IOException {
        replace(content, WRITE);
    }

    private void replace(byte[] content, OpenOption... options) throws IOException {
        // Files.createTempFile would first have to initialize SecureRandom.
        String unique = Long.toHexString(ThreadLocalRandom.current().nextLong());
        Path next = path.resolveSibling(".rollcall-" + unique + ".new");
        if (path.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            Files.createFile(next, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode)));
        } else {
            Files.createFile(next);
        }
        try {
            Files.write(next, content, options);
            attributes.setOn(next);
            Files.move(next, path, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(next);
        }
    }
}
