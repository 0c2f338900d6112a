package io.github.rollcall.containers.replica;

import java.io.File;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * A bind mount whose source leads through a symbolic link, such as {@code current}, to a folder that its running container is not
 * known to have. Docker follows links at each start, so a new container would get that folder.
 *
 * @param target the path to which the source leads now
 */
@NullMarked
public record RelinkedMount(Mount mount, String target) {
    /** A socket, a device or a deleted folder is not reported, because it has no data to keep. */
    static Optional<RelinkedMount> find(Mount mount, Supplier<MountTable> ofContainer) {
        if (mount.kind() != Mount.Kind.BIND) {
            return Optional.empty();
        }
        File source = new File(mount.source());
        File target = withoutLinks(source);
        boolean isSpecial = target.exists() && !target.isDirectory() && !target.isFile();
        if (target.equals(source) || isSpecial) {
            return Optional.empty();
        }
        MountTable container = ofContainer.get();
        boolean isMounted = MountTable.ofThisProcess()
                .locate(target.getPath())
                .filter(container::hasMounted)
                .isPresent();
        return isMounted || container.hasDeletedSourceAt(mount.path())
                ? Optional.empty()
                : Optional.of(new RelinkedMount(mount, target.getPath()));
    }

    /** Unlike toRealPath, getCanonicalFile accepts a source that Docker has not created yet. */
    private static File withoutLinks(File source) {
        try {
            return source.getCanonicalFile();
        } catch (IOException loopOfLinks) {
            return source; // Docker cannot start a container with this source either.
        }
    }
}
