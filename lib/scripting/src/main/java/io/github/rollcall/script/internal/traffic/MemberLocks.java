package io.github.rollcall.script.internal.traffic;

import io.github.rollcall.tool.Digests;
import io.github.rollcall.tool.Log;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps two scripts that share a state folder from working on the same member. A claim is a lock on one byte of a file, so
 * the operating system releases it when a script is killed. Not thread-safe.
 */
@NullMarked
final class MemberLocks implements AutoCloseable {
    /** The channels stay open, because closing one would release all locks that this process has on the file. */
    private static final Map<Path, FileChannel> CHANNELS = new HashMap<>();

    private static final Log LOG = Log.of("rollcall");

    private final Path folder;
    private final List<FileLock> held = new ArrayList<>();

    MemberLocks(Path folder) {
        this.folder = folder;
    }

    /** Returns true if a running script has claimed this key. */
    static boolean isTaken(Path folder, String key) {
        try (MemberLocks probe = new MemberLocks(folder)) {
            return !probe.take(key);
        }
    }

    /** Returns false if the key is claimed already. If the folder cannot be used, every claim succeeds. */
    boolean take(String key) {
        try {
            FileLock lock = channel(folder).tryLock(Long.parseLong(Digests.of(key, 15), 16), 1, false);
            return lock != null && held.add(lock);
        } catch (OverlappingFileLockException inThisProcess) {
            return false;
        } catch (IOException e) {
            LOG.debug("cannot lock a file in " + folder + ": " + e);
            return true;
        }
    }

    private static synchronized FileChannel channel(Path folder) throws IOException {
        Path file = Files.createDirectories(folder).toRealPath().resolve("lock");
        FileChannel channel = CHANNELS.get(file);
        if (channel == null || !channel.isOpen() || !Files.exists(file)) {
            channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            CHANNELS.put(file, channel);
        }
        return channel;
    }

    @Override
    public void close() {
        for (FileLock lock : held) {
            try {
                lock.release();
            } catch (IOException e) {
                LOG.debug("cannot release a lock in " + folder + ": " + e);
            }
        }
        held.clear();
    }
}
