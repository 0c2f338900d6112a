package io.github.rollcall.etcdcluster.restore;

import io.github.rollcall.etcdcluster.files.DataDirectory;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The folder in which a backup is restored before etcd may see it. Not thread-safe.
 *
 * <p>The folder is next to {@code member} inside the data directory, because the data directory is often a mount point or the only
 * writable path. Each attempt has its own subfolder, so a restore command that outlives a killed process cannot write into a later
 * attempt.
 *
 * <pre>
 * DATA/rollcall-restore/lock
 * DATA/rollcall-restore/ATTEMPT/data/member    moved to DATA/member
 * DATA/rollcall-restore/ATTEMPT/committed      the commit point
 * WAL/rollcall-restore/ATTEMPT/wal/*.wal       moved to WAL, only with --wal-dir
 * </pre>
 *
 * <p>With {@code --wal-dir}, two renames are needed. If the process is killed between them, {@link #recover} finds the file {@code
 * committed} and completes the second rename. An attempt without that file is deleted.
 */
@NullMarked
public final class RestoreStaging implements AutoCloseable {
    public static final String FOLDER = "rollcall-restore";

    private static final String LOCK = "lock";
    private static final String COMMITTED = "committed";
    private static final String MEMBER = "member";

    private final Path dataDir;
    private final @Nullable Path walDir;
    private final FileChannel lock;
    private final Path attempt;

    private RestoreStaging(Path dataDir, @Nullable Path walDir, FileChannel lock, Path attempt) {
        this.dataDir = dataDir;
        this.walDir = walDir;
        this.lock = lock;
        this.attempt = attempt;
    }

    /**
     * Creates an empty staging area and locks it.
     *
     * @param walDir etcd's {@code --wal-dir}, or null
     */
    static RestoreStaging open(Path dataDir, @Nullable Path walDir) throws IOException {
        Path data = dataDir.toAbsolutePath();
        Path root = data.resolve(FOLDER);
        createPrivate(root);
        FileChannel lock = tryLock(root)
                .orElseThrow(() -> new IOException("another etcd-aws-cluster process is restoring into " + data));
        try {
            Path attempt = Files.createTempDirectory(root, "attempt-");
            RestoreStaging area = new RestoreStaging(data, walDir, lock, attempt);
            if (area.walDir().isPresent()) {
                createPrivate(area.walDir().get().resolve("..").normalize());
            }
            return area;
        } catch (IOException e) {
            lock.close();
            throw e;
        }
    }

    /** Completes a committed attempt of a killed process, and deletes all other attempts. Skips an area that is in use. */
    static void recover(Path dataDir, @Nullable Path walDir) throws IOException {
        Path root = dataDir.resolve(FOLDER);
        Optional<FileChannel> held = Files.isDirectory(root) ? tryLock(root) : Optional.empty();
        if (held.isEmpty()) {
            return;
        }
        try (FileChannel lock = held.get()) {
            for (Path attempt : list(root)) {
                if (Files.exists(attempt.resolve(COMMITTED))) {
                    new RestoreStaging(dataDir, walDir, lock, attempt).moveIntoPlace();
                    Log.of(dataDir.toString()).info("completed an interrupted restore");
                }
            }
            deleteAll(dataDir, walDir);
        }
    }

    Path snapshot() {
        return attempt.resolve("snapshot.db");
    }

    /** Returns the file for the restore command's output. */
    Path output() {
        return attempt.resolve("output.log");
    }

    /** Returns the restore command's {@code --data-dir}, which does not exist yet. */
    Path dataDir() {
        return attempt.resolve("data");
    }

    /** Returns the restore command's {@code --wal-dir}, which is on the same file system as etcd's. */
    Optional<Path> walDir() {
        return Optional.ofNullable(walDir)
                .map(wal -> wal.toAbsolutePath()
                        .resolve(FOLDER)
                        .resolve(attempt.getFileName())
                        .resolve("wal"));
    }

    /** Deletes the snapshot, and makes the restored files durable and readable for the owner of the data directory. */
    void seal() throws IOException {
        Files.deleteIfExists(snapshot());
        PosixFileAttributes owner = Files.readAttributes(dataDir, PosixFileAttributes.class);
        for (Path tree : Stream.concat(Stream.of(dataDir()), walDir().stream()).toList()) {
            for (Path file : walk(tree)) {
                // This applies if root runs the tool for an etcd that has its own user.
                if (Files.getAttribute(file, "unix:uid").equals(0)
                        && !Files.getOwner(file).equals(owner.owner())) {
                    PosixFileAttributeView attributes = Files.getFileAttributeView(file, PosixFileAttributeView.class);
                    attributes.setOwner(owner.owner());
                    attributes.setGroup(owner.group());
                }
                sync(file);
            }
        }
    }

    /** Moves the restored data into place. */
    void commit() throws IOException {
        if (DataDirectory.readWithoutMembers(dataDir, walDir).isInitialised()) {
            throw new IOException("etcd has written to " + dataDir + " during the restore");
        }
        Files.createFile(attempt.resolve(COMMITTED));
        sync(attempt);
        sync(dataDir.resolve(FOLDER));
        moveIntoPlace();
        Files.delete(attempt.resolve(COMMITTED));
    }

    /** Moves whatever is still staged. This method can be repeated after a crash. */
    private void moveIntoPlace() throws IOException {
        Path member = dataDir.resolve(MEMBER);
        if (Files.exists(dataDir().resolve(MEMBER))) {
            if (DataDirectory.readWithoutMembers(dataDir, walDir).isInitialised()) {
                // etcd was started without this tool after the crash. Its data takes precedence.
                return;
            }
            if (Files.exists(member)) {
                // An etcd that was killed before it wrote its log leaves this folder behind.
                Path aside = dataDir.resolve(MEMBER + ".before-" + attempt.getFileName());
                Files.move(member, aside, StandardCopyOption.ATOMIC_MOVE);
            }
            Files.move(dataDir().resolve(MEMBER), member, StandardCopyOption.ATOMIC_MOVE);
            sync(dataDir);
        }
        Optional<Path> stagedWal = walDir().filter(Files::isDirectory);
        if (walDir != null && stagedWal.isPresent()) {
            for (Path file : list(stagedWal.get())) {
                if (file.toString().endsWith(".wal")) {
                    Files.move(file, walDir.resolve(file.getFileName()), StandardCopyOption.ATOMIC_MOVE);
                }
            }
            sync(walDir);
        }
    }

    /** Releases the lock, and deletes the staging area unless a commit is incomplete. */
    @Override
    public void close() {
        try (lock) {
            if (Files.notExists(attempt.resolve(COMMITTED))) {
                deleteAll(dataDir, walDir);
            }
        } catch (IOException e) {
            Log.of(dataDir.toString()).trace(e);
        }
    }

    /** Leftovers only waste space, so a failure to delete them must not prevent a start. */
    private static void deleteAll(Path dataDir, @Nullable Path walDir) {
        for (Path parent : walDir == null ? List.of(dataDir) : List.of(walDir, dataDir)) {
            Path root = parent.resolve(FOLDER);
            try {
                for (Path file : Files.exists(root) ? walk(root) : List.<Path>of()) {
                    Files.deleteIfExists(file);
                }
            } catch (IOException e) {
                Log.of(root.toString()).warn("cannot delete temporary files", "reason", RollcallException.reason(e));
            }
        }
    }

    private static Optional<FileChannel> tryLock(Path root) throws IOException {
        FileChannel file = FileChannel.open(root.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        boolean isLocked = false;
        try {
            isLocked = file.tryLock() != null;
            return isLocked ? Optional.of(file) : Optional.empty();
        } catch (OverlappingFileLockException heldByThisProcess) {
            return Optional.empty();
        } finally {
            if (!isLocked) {
                file.close();
            }
        }
    }

    /** etcd expects that only its own user can read its directories. */
    private static void createPrivate(Path folder) throws IOException {
        Files.createDirectories(
                folder, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    private static void sync(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file)) {
            channel.force(true);
        }
    }

    private static List<Path> list(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.sorted().toList();
        }
    }

    /** Returns all files of a tree, each before its parent. Symbolic links are not followed. */
    private static List<Path> walk(Path tree) throws IOException {
        try (Stream<Path> files = Files.walk(tree)) {
            return files.sorted(Comparator.reverseOrder()).toList();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }
}
