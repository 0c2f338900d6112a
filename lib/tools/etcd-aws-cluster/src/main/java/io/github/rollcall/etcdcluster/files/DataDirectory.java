package io.github.rollcall.etcdcluster.files;

import com.google.protobuf.ByteString;
import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdMembership;
import io.github.rollcall.etcd.internal.Runbooks;
import io.github.rollcall.etcdcluster.snapshot.DamagedDatabaseException;
import io.github.rollcall.etcdcluster.snapshot.MemberDatabase;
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
import java.util.Optional;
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
 * @param hasUnreadableMembers whether the members could not be read. A member that has never served can also list none.
 */
public record DataDirectory(
        boolean isInitialised,
        long memberId,
        long clusterId,
        EtcdMembership membersOnDisk,
        boolean isOnSystemDisk,
        boolean hasUnreadableMembers) {
    /** One that is absent, never used, or emptied, or whose etcd was killed before it began. */
    public static final DataDirectory NO_DATA = new DataDirectory(false, 0, 0, new EtcdMembership(0, List.of()), false);

    private static final int LARGEST_FIRST_RECORDS = 4096;
    public static final String DATABASE = "member/snap/db";

    public DataDirectory(
            boolean isInitialised, long memberId, long clusterId, EtcdMembership members, boolean isOnSystemDisk) {
        this(isInitialised, memberId, clusterId, members, isOnSystemDisk, false);
    }

    /**
     * Looks at one, also while etcd runs. @param walDir etcd's {@code --wal-dir}, or null for the usual place
     * @throws RollcallException configuration when it may not be read, data when its log is damaged or missing
     */
    public static DataDirectory read(Path dataDir, Path walDir) {
        DataDirectory data = readWithoutMembers(dataDir, walDir);
        return data.isInitialised ? data.withMembers(dataDir, wal(dataDir, walDir)) : data;
    }

    /** Like {@link #read}, but leaves {@link #membersOnDisk} empty. Reading the members needs the snapshot and the whole log. */
    public static DataDirectory readWithoutMembers(Path dataDir, Path walDir) {
        Path wal = wal(dataDir, walDir);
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
            return ofLog(log.get(0));
        } catch (NotDirectoryException e) {
            throw new RollcallException(ExitCode.CONFIG, e.getFile() + " is not a directory", e);
        } catch (IOException e) {
            throw unreadable(e, dataDir, wal);
        } catch (UncheckedIOException e) {
            throw unreadable(e.getCause(), dataDir, wal);
        }
    }

    /** A founder, also of a restored cluster, counts as started only after the cluster has had a quorum. */
    public Optional<EtcdMember> startedMember() {
        return Optional.ofNullable(membersOnDisk.byId(memberId)).filter(EtcdMember::hasStarted);
    }

    private static Path wal(Path dataDir, Path walDir) {
        return walDir == null ? dataDir.resolve("member/wal") : walDir;
    }

    private static RollcallException unreadable(IOException cause, Path dataDir, Path wal) {
        RollcallException failure = RollcallException.of(ExitCode.CONFIG, "cannot read the data directory", cause);
        if (!(cause instanceof AccessDeniedException denied)) {
            return failure;
        }
        boolean isInSeparateWal =
                !wal.startsWith(dataDir) && Path.of(denied.getFile()).startsWith(wal);
        return RollcallException.withRemedy(
                ExitCode.CONFIG,
                failure.getMessage() + " for the user " + user(),
                "check that the tool runs as etcd's user, and that this user owns " + (isInSeparateWal ? wal : dataDir)
                        + ". For the image, use docker run --user with a numeric ID",
                cause);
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

    private static DataDirectory ofLog(Path file) throws IOException {
        byte[] start;
        try (InputStream in = Files.newInputStream(file)) {
            start = in.readNBytes(LARGEST_FIRST_RECORDS);
        }
        boolean isOnSystemDisk = disk(file).equals(disk(Path.of("/")));
        try {
            ProtoMessage metadata = metadata(ByteBuffer.wrap(start).order(ByteOrder.LITTLE_ENDIAN));
            long memberId = id(metadata, ProtoField.METADATA_MEMBER_ID);
            long clusterId = id(metadata, ProtoField.METADATA_CLUSTER_ID);
            return new DataDirectory(
                    true, memberId, clusterId, new EtcdMembership(clusterId, List.of()), isOnSystemDisk);
        } catch (IOException | RuntimeException e) {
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
     * Returns the data of a log file's second record. Each record is a length, in the lower bytes of eight, and a protocol buffer.
     * The first record, a checksum, always takes 16 bytes.
     */
    private static ProtoMessage metadata(ByteBuffer log) throws IOException {
        int length = log.getInt(16);
        if (length < 0 || length > log.limit() - 24) {
            throw new IOException("the record length " + length + " is out of range");
        }
        return new ProtoMessage(ByteString.copyFrom(log.position(24), length)).message(ProtoField.RECORD_DATA);
    }

    private static long id(ProtoMessage metadata, ProtoField field) throws IOException {
        long id = metadata.number(field);
        if (id == 0) {
            throw new IOException("the field " + field + " is missing");
        }
        return id;
    }

    private DataDirectory withMembers(Path dataDir, Path wal) {
        Path db = dataDir.resolve(DATABASE);
        try {
            String json = "[" + String.join(",", MemberDatabase.members(db)) + "]";
            EtcdMembership members = RaftFiles.correct(
                    EtcdMembership.ofPeer(Long.toHexString(clusterId), json), db.getParent(), logFiles(wal));
            return new DataDirectory(true, memberId, clusterId, members, isOnSystemDisk);
        } catch (IOException | DamagedDatabaseException | RuntimeException notRead) {
            // What the other members list is asked first; this is for where none answers.
            Log.of(db.toString()).trace(notRead);
            return new DataDirectory(true, memberId, clusterId, membersOnDisk, isOnSystemDisk, true);
        }
    }
}
