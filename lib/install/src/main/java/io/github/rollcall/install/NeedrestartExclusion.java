package io.github.rollcall.install;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The configuration file that keeps needrestart from restarting a tool's units after a library update.
 *
 * <p>The exclusion is a file in {@code /etc/needrestart/conf.d}. With {@code --unit-dir}, that file is written only if systemd
 * reads the folder.
 */
@NullMarked
final class NeedrestartExclusion {
    private NeedrestartExclusion() {}

    /** Returns the file's content. */
    static String text() throws IOException {
        return Folders.resource("needrestart.conf");
    }

    /**
     * Writes the file into the system or the bundle that a folder of units belongs to. A tool without units gets no file.
     *
     * @return false if systemd does not load units from such a folder, and no file was written
     */
    static boolean write(String tool, Path unitFolder) throws IOException {
        Optional<Path> file = file(tool, unitFolder);
        if (file.isPresent() && !SystemdUnits.of(tool).isEmpty()) {
            Folders.write(file.get(), text());
        }
        return file.isPresent();
    }

    /** Deletes the file that {@link #write} has written. */
    static void remove(String tool, Path unitFolder) throws IOException {
        Optional<Path> file = file(tool, unitFolder);
        if (file.isPresent()) {
            Files.deleteIfExists(file.get());
        }
    }

    /** The name differs from the name in the Debian package, because dpkg owns that file. */
    private static Optional<Path> file(String tool, Path unitFolder) {
        return SystemdUnits.rootOf(unitFolder)
                .map(root -> root.resolve("etc/needrestart/conf.d/rollcall-" + tool + "-local.conf"));
    }
}
