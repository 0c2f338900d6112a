package io.github.rollcall.etcdcluster.files;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.StateFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * The destination that {@code --output} names, after symbolic links are followed. Immutable.
 *
 * <p>{@code --output} follows symbolic links, and replaces a regular file atomically if its content has changed. The file keeps
 * its mode, and its owner if possible. A new file is readable by all users.
 */
@NullMarked
public final class OutputFile {
    /** The same limit as in the Linux kernel. */
    private static final int MOST_LINKS = 40;

    private static final Set<String> STANDARD_OUTPUT = Set.of("/dev/stdout", "/dev/fd/1", "/proc/self/fd/1");

    private enum Kind {
        /** The process's own standard output, which may be a socket that cannot be opened by name. */
        STDOUT,
        /** A device, a pipe or an inherited descriptor. It is written directly. */
        STREAM,
        /** A regular file, or a file that does not exist yet. It is replaced atomically. */
        FILE
    }

    private final Path given;
    private final Path target;
    private final Kind kind;

    private OutputFile(Path given, Path target, Kind kind) {
        this.given = given;
        this.target = target;
        this.kind = kind;
    }

    /** Follows symbolic links, also to a file that does not exist yet. */
    public static OutputFile of(Path given) {
        Path file = given.toAbsolutePath();
        try {
            for (int links = 0; links <= MOST_LINKS; links++) {
                if (STANDARD_OUTPUT.contains(file.toString())) {
                    return new OutputFile(given, file, Kind.STDOUT);
                }
                if (file.startsWith("/dev/fd") || file.startsWith("/proc/self/fd")) {
                    return new OutputFile(given, file, Kind.STREAM);
                }
                if (!Files.isSymbolicLink(file)) {
                    boolean isFile = !Files.exists(file) || Files.isRegularFile(file);
                    return new OutputFile(given, file, isFile ? Kind.FILE : Kind.STREAM);
                }
                file = file.resolveSibling(Files.readSymbolicLink(file));
            }
        } catch (IOException e) {
            throw RollcallException.of(ExitCode.CONFIG, "--output " + given + " cannot be written", e);
        }
        throw unwritable(given, "too many levels of symbolic links");
    }

    /** Throws a configuration error if a later {@link #write} is certain to fail. */
    public void checkWritable() {
        if (Files.isDirectory(target)) {
            throw unwritable(given, "it is a directory");
        }
        if (kind == Kind.STREAM && !Files.isWritable(target)) {
            throw unwritable(given, target + " does not exist or is not writable");
        }
        if (kind == Kind.FILE && !Files.isWritable(folder())) {
            throw unwritable(given, folder() + " does not exist or is not writable");
        }
    }

    /** Writes the text. A file that already has this content is not touched, so a full disk does not prevent a restart. */
    public void write(String text) {
        if (kind == Kind.STDOUT) {
            print(text);
            return;
        }
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        try {
            boolean isUnchanged = kind == Kind.FILE && hasContent(bytes);
            if (kind == Kind.STREAM) {
                Files.write(target, bytes, StandardOpenOption.WRITE, StandardOpenOption.APPEND);
            } else if (!isUnchanged) {
                StateFile.at(target).ownerOnly().with(this::setAttributes).write(bytes);
            }
            Log.of(given.toString()).info(isUnchanged ? "unchanged" : "written");
        } catch (IOException e) {
            // This node may have been added already, so the unit must try again.
            throw RollcallException.of(ExitCode.TEMPORARY, "cannot write --output " + given, e);
        }
    }

    public static void print(String text) {
        System.out.print(text);
        if (System.out.checkError()) {
            throw new RollcallException(ExitCode.CONFIG, "cannot write to standard output");
        }
    }

    private boolean hasContent(byte[] bytes) throws IOException {
        return Files.isReadable(target)
                && Files.size(target) == bytes.length
                && Arrays.equals(Files.readAllBytes(target), bytes);
    }

    private void setAttributes(Path next) throws IOException {
        if (!Files.exists(target)) {
            Files.setPosixFilePermissions(next, PosixFilePermissions.fromString("rw-r--r--"));
            return;
        }
        PosixFileAttributes old = Files.readAttributes(target, PosixFileAttributes.class);
        PosixFileAttributeView view = Files.getFileAttributeView(next, PosixFileAttributeView.class);
        view.setPermissions(old.permissions());
        try {
            view.setGroup(old.group());
            view.setOwner(old.owner());
        } catch (FileSystemException notPermitted) {
            // Only root can give a file away. Writing in place would keep the owner, but would not be atomic.
            Log.of(given.toString())
                    .warn(
                            "cannot keep the file's owner and group",
                            "owner",
                            old.owner().getName());
        }
    }

    private Path folder() {
        return Objects.requireNonNullElse(target.getParent(), target);
    }

    private static RollcallException unwritable(Path given, String problem) {
        return new RollcallException(ExitCode.CONFIG, "--output " + given + " cannot be written: " + problem);
    }
}
