package io.github.rollcall.containers.replica;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * A symbolic link in the path of a project's folder, such as {@code current}. Docker records the source of a bind mount with such
 * links, and follows them at each start. After a link has changed, the same source can therefore be another folder.
 */
@NullMarked
record FolderLink(Path path) {
    /** Returns the first link in the folder's path that is newer than that time. */
    static Optional<FolderLink> changedSince(Instant time, Path folder) {
        Path prefix = Path.of("/");
        for (Path name : folder) {
            prefix = prefix.resolve(name);
            if (Files.isSymbolicLink(prefix) && mayBeNewer(prefix, time)) {
                return Optional.of(new FolderLink(prefix));
            }
        }
        return Optional.empty();
    }

    private static boolean mayBeNewer(Path link, Instant time) {
        try {
            return Files.getLastModifiedTime(link, LinkOption.NOFOLLOW_LINKS)
                    .toInstant()
                    .isAfter(time);
        } catch (IOException beingReplaced) {
            return true;
        }
    }

    /** Returns true if the mount's source moves with this link. It does not if another link leads out to shared data. */
    boolean moves(Mount mount) {
        try {
            // Unlike toRealPath, getCanonicalFile accepts a source that Docker has not created yet.
            return mount.kind() == Mount.Kind.BIND
                    && Path.of(mount.source()).startsWith(path)
                    && new File(mount.source()).getCanonicalFile().toPath().startsWith(path.toRealPath());
        } catch (IOException unknown) {
            return true;
        }
    }
}
