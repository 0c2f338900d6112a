package io.github.rollcall.containers.replica;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * The kernel's list of a process's mounts. Docker records the source of a bind mount with its symbolic links, so only this list
 * shows which folder a running container has. Reading it does not need root.
 *
 * <p>Paths are strings that end with a slash, because {@link Path} rejects names that the locale cannot encode.
 */
@NullMarked
record MountTable(List<Entry> entries) {
    private static final String DELETED = "//deleted";

    /** Identifies a file by its file system and its path there, which are the same for every process. */
    record Location(String device, String path) {}

    record Entry(Location root, String mountPoint, boolean isDeleted) {}

    static MountTable ofThisProcess() {
        return parse(read(ProcessHandle.current(), "mountinfo"));
    }

    /**
     * The table is empty if the container's processes are hidden or on another host. They are found by their control group, because
     * Docker's process IDs can be from another namespace.
     */
    static MountTable ofContainer(String id) {
        return parse(ProcessHandle.allProcesses()
                .filter(process -> read(process, "cgroup").contains(id))
                .map(process -> read(process, "mountinfo"))
                .distinct()
                .collect(Collectors.joining()));
    }

    private static String read(ProcessHandle process, String file) {
        try {
            return new String(Files.readAllBytes(Path.of("/proc", Long.toString(process.pid()), file)), UTF_8);
        } catch (IOException hiddenOrExited) {
            return "";
        }
    }

    /** Parses the format of proc_pid_mountinfo(5), which escapes white space and backslashes in octal. */
    static MountTable parse(String mountinfo) {
        return new MountTable(mountinfo
                .lines()
                .map(line -> line.split(" ", -1))
                .map(fields -> new Entry(
                        new Location(
                                fields[2],
                                withSlash(fields[3].replace(DELETED, "").translateEscapes())),
                        withSlash(fields[4].translateEscapes()),
                        fields[3].endsWith(DELETED)))
                .toList());
    }

    /** Returns the location of an absolute path without links. A later mount hides an earlier one at the same mount point. */
    Optional<Location> locate(String path) {
        String folder = withSlash(path);
        return entries.stream()
                .filter(entry -> folder.startsWith(entry.mountPoint()))
                .reduce((first, later) ->
                        first.mountPoint().length() > later.mountPoint().length() ? first : later)
                .map(entry -> new Location(
                        entry.root().device(),
                        entry.root().path()
                                + folder.substring(entry.mountPoint().length())));
    }

    boolean hasMounted(Location location) {
        return entries.stream().anyMatch(entry -> entry.root().equals(location));
    }

    boolean hasDeletedSourceAt(String mountPoint) {
        return entries.stream()
                .anyMatch(entry -> entry.isDeleted() && entry.mountPoint().equals(withSlash(mountPoint)));
    }

    private static String withSlash(String path) {
        return path.endsWith("/") ? path : path + "/";
    }
}
