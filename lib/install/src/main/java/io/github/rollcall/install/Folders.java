package io.github.rollcall.install;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;

/** Folders and files that every user may read, whatever the umask is. */
final class Folders {
    private Folders() {}

    /** Makes a folder unless it is there already. */
    static Path make(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            make(folder.getParent());
            // Another installation may have made it meanwhile.
            Files.createDirectories(folder);
            Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
        return folder;
    }

    /** Puts a text there at once: a script for every user to run, all else to read. */
    static void write(Path file, String text) throws IOException {
        write(file, text.getBytes(StandardCharsets.UTF_8), text.startsWith("#!") ? "rwxr-xr-x" : "rw-r--r--");
    }

    /** Puts a file there at once, in a folder that is made where there is none. */
    static void write(Path file, byte[] content, String permissions) throws IOException {
        make(file.getParent());
        Files.write(next(file), content);
        Files.setPosixFilePermissions(next(file), PosixFilePermissions.fromString(permissions));
        Files.move(next(file), file, StandardCopyOption.ATOMIC_MOVE);
    }

    /** A file while it is being written. */
    static Path next(Path file) {
        return file.resolveSibling("." + file.getFileName() + ".new");
    }

    /** A text among this package's resources. */
    static String resource(String name) throws IOException {
        try (InputStream file = Folders.class.getResourceAsStream(name)) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** Lets every user read a file, or a folder with all that is in it. */
    static void share(Path path) throws IOException, InterruptedException {
        Program.run(List.of("chmod", "-R", "u+w,go=rX", path.toString()));
    }

    static List<Path> list(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.toList();
        }
    }

    /** Deletes a file, or a folder with all that is in it, if it is there. */
    static void delete(Path path) throws IOException {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            for (Path inside : list(path)) {
                delete(inside);
            }
        }
        Files.deleteIfExists(path);
    }
}
