package io.github.rollcall.install.boot;

import io.github.rollcall.harness.Servers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Chooses the place for a guest's changed files. Linux refuses an upper layer on an overlay, such as a container's root. */
@NullMarked
final class GuestFolder {
    private GuestFolder() {}

    /** Creates an empty folder among the temporary files or, if they are on an overlay, in the cache. */
    static Path create() throws IOException {
        List<Path> places = List.of(Path.of(System.getProperty("java.io.tmpdir")), Servers.cache());
        for (Path place : places) {
            if (!Files.getFileStore(place).type().equals("overlay")) {
                return Files.createTempDirectory(place, "rollcall-guest");
            }
        }
        throw new IOException("a guest needs a folder that is not on an overlay: mount a volume at one of " + places);
    }
}
