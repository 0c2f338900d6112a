package io.github.rollcall.etcdcluster;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.github.rollcall.etcd.EtcdMembership;
import io.github.rollcall.etcd.internal.Runbooks;
import io.github.rollcall.etcdcluster.backup.internal.DamagedDatabaseException;
import io.github.rollcall.etcdcluster.backup.internal.MemberDatabase;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.stream.Stream;

/**
 * What a member's data directory is. Immutable.
 *
 * <p>The write-ahead log is what makes it a member's: with one etcd restarts whatever its initial-cluster says, without
 * one it begins anew ({@code wal.Exist} in etcd's {@code server/storage/wal}).
 *
 * @param memberId whose log it is; 0 without one
 * @param clusterId of which cluster; 0 without one
 * @param membersOnDisk its cluster's members as it knew them when it ended; none where that is not to be read
 * @param isOnSystemDisk whether the log is on the disk that the system is on, which no other instance had
 */
record DataDirectory(
        boolean isInitialised, long memberId, long clusterId, EtcdMembership membersOnDisk, boolean isOnSystemDisk) {
    /** One that is absent, never used, or emptied, or whose etcd was killed before it began. */
    static final DataDirectory NO_DATA = new DataDirectory(false, 0, 0, new EtcdMembership(0, List.of()), false);

    private static final int LARGEST_FIRST_RECORDS = 4096;
    static final String DATABASE = "member/snap/db";

    /**
     * Looks at one, also while etcd runs. @param walDir etcd's {@code --wal-dir}, or null for the usual place
     * @throws RollcallException configuration when it may not be read, data when its log is damaged or missing
     */
    static DataDirectory read(Path dataDir, Path walDir) {
        Path wal = walDir == null ? dataDir.resolve("member/wal") : walDir;
        for (Path dir : List.of(dataDir, wal)) {
            if (Files.isSymbolicLink(dir) && !Files.exists(dir)) {
                throw RollcallException.withRemedy(
                        ExitCode.CONFIG,
                        dir + " is a broken symbolic link",
                        "check that the disk is mounted",
                        new NoSuchElementException());
            }
        }
        try {
            List<Path> log = logFiles(wal);
            if (log.isEmpty()) {
                checkNothingRemains(dataDir, wal);
                return NO_DATA;
            }
            return ofLog(log, dataDir);
        } catch (NotDirectoryException e) {
            throw new RollcallException(ExitCode.CONFIG, e.getFile() + " is not a directory", e);
        } catch (IOException e) {
            throw unreadable(e);
        } catch (UncheckedIOException e) {
            throw unreadable(e.getCause());
        }
    }

    private static RollcallException unreadable(IOException cause) {
        RollcallException failure = RollcallException.of(ExitCode.CONFIG, "cannot read the data directory", cause);
        return cause instanceof AccessDeniedException
                ? RollcallException.withRemedy(
                        ExitCode.CONFIG,
                        failure.getMessage() + " for the user " + user(),
                        "run the tool as etcd's user or as root; for the image, use docker run --user with a numeric ID",
                        cause)
                : failure;
    }

    /** Includes the ID, because the name of a user in a container means nothing on the host. */
    private static String user() {
        String name = System.getProperty("user.name");
        try {
            return name + " (UID " + Files.getAttribute(Path.of("/proc/self"), "unix:uid") + ")";
        } catch (IOException withoutProc) {
            return name;
        }
    }

    /** Beside what a lost log's member has left etcd would begin anew, with the old keys. Before its first log it has no members there. */
    private static void checkNothingRemains(Path dataDir, Path wal) throws IOException {
        Path db = dataDir.resolve(DATABASE);
        // Where access is denied it is neither there nor not.
        if (!Files.notExists(db) && Files.size(db) > 0 && hasMembers(db)) {
            throw new RollcallException(
                    ExitCode.DATA,
                    db + " belongs to a member, but there is no write-ahead log in " + wal
                            + "; mount its disk, or set --wal-dir as for etcd. If the log is lost, follow "
                            + Runbooks.NEW_MEMBER,
                    new NoSuchElementException());
        }
    }

    private static boolean hasMembers(Path db) throws IOException {
        try {
            return !MemberDatabase.members(db).isEmpty();
        } catch (DamagedDatabaseException | RuntimeException damaged) {
            return true;
        }
    }

    private static List<Path> logFiles(Path wal) throws IOException {
        try (Stream<Path> files = Files.list(wal)) {
            return files.filter(f -> f.toString().endsWith(".wal")).sorted().toList();
        } catch (NoSuchFileException e) {
            return List.of();
        }
    }

    private static DataDirectory ofLog(List<Path> log, Path dataDir) throws IOException {
        Path file = log.get(0);
        try (InputStream in = Files.newInputStream(file)) {
            byte[] start = in.readNBytes(LARGEST_FIRST_RECORDS);
            UnknownFieldSet metadata = metadata(ByteBuffer.wrap(start).order(ByteOrder.LITTLE_ENDIAN));
            long clusterId = number(metadata, 2);
            boolean isOnSystemDisk = disk(file).equals(disk(Path.of("/")));
            return new DataDirectory(
                    true, number(metadata, 1), clusterId, membersOnDisk(dataDir, log, clusterId), isOnSystemDisk);
        } catch (InvalidProtocolBufferException | RuntimeException e) {
            throw new RollcallException(
                    ExitCode.DATA,
                    file + " is damaged or is not an etcd write-ahead log. If the other members have a quorum, follow "
                            + Runbooks.NEW_MEMBER + ". Otherwise see " + Runbooks.RECOVERY,
                    e);
        }
    }

    private static Object disk(Path file) throws IOException {
        return Files.getAttribute(file, "unix:dev");
    }

    /**
     * Node id (1) and cluster id (2): the data (3) of a log file's second record. Each record is a length, in the lower bytes of eight, and
     * a protocol buffer. The first one, a checksum, always takes 16 bytes.
     */
    private static UnknownFieldSet metadata(ByteBuffer log) throws InvalidProtocolBufferException {
        int length = log.getInt(16);
        if (length < 0 || length > log.limit() - 24) {
            throw new InvalidProtocolBufferException("the record length " + length + " is out of range");
        }
        UnknownFieldSet record = UnknownFieldSet.parseFrom(ByteString.copyFrom(log.position(24), length));
        return UnknownFieldSet.parseFrom(
                record.getField(3).getLengthDelimitedList().get(0));
    }

    private static long number(UnknownFieldSet message, int field) {
        return message.getField(field).getVarintList().get(0);
    }

    private static EtcdMembership membersOnDisk(Path dataDir, List<Path> log, long clusterId) {
        Path db = dataDir.resolve(DATABASE);
        try {
            String json = "[" + String.join(",", MemberDatabase.members(db)) + "]";
            return RaftFiles.correct(EtcdMembership.ofPeer(Long.toHexString(clusterId), json), db.getParent(), log);
        } catch (IOException | DamagedDatabaseException | RuntimeException notRead) {
            // What the other members list is asked first; this is for where none answers.
            Log.of(db.toString()).trace(notRead);
            return new EtcdMembership(clusterId, List.of());
        }
    }
}
