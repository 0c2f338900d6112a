package io.github.rollcall.etcdcluster.snapshot;

import io.github.rollcall.aws.internal.s3.FileRange;
import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.internal.Runbooks;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * An etcd snapshot whose digest and structure have been verified, held in a temporary file. The file is unlinked as soon as it is opened, so a
 * killed process leaves no copy of the data behind.
 */
@NullMarked
public final class Snapshot implements AutoCloseable {
    /**
     * Describes where and when a snapshot was taken. The first fields have the same meaning as in {@code Backup}.
     *
     * @param memberId the member whose data this is
     * @param members the members of the cluster, or an empty list if they could not be read
     */
    public record Origin(
            Instant time,
            long clusterId,
            long revision,
            String etcdVersion,
            Quorum quorum,
            long memberId,
            List<EtcdMember> members) {}

    /** States whether a quorum confirmed that the member was up to date. */
    public enum Quorum {
        CONFIRMED,
        UNCONFIRMED
    }

    /** Writes the bytes of a snapshot. */
    public interface Source {
        void writeTo(OutputStream out) throws IOException;
    }

    private final Origin origin;
    private final FileRange content;
    private final String digest;
    private final DatabaseSummary database;

    private Snapshot(Origin origin, FileRange content, String digest, DatabaseSummary database) {
        this.origin = origin;
        this.content = content;
        this.digest = digest;
        this.database = database;
    }

    /** Receives a snapshot into a temporary file in the directory, and verifies it. */
    public static Snapshot receive(Origin origin, Path directory, Source source) throws IOException {
        FileChannel file = FileChannel.open(
                Files.createTempFile(directory, "etcd-snapshot-", ".db"),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
        try {
            SnapshotDigest check = new SnapshotDigest();
            source.writeTo(both(Channels.newOutputStream(file), check));
            String digest = check.verified()
                    .orElseThrow(() -> new RollcallException(
                            ExitCode.DATA, "the snapshot from etcd does not match its digest and was not uploaded"));
            return new Snapshot(origin, new FileRange(file, 0, file.size()), digest, DatabaseCheck.check(file));
        } catch (DamagedDatabaseException e) {
            file.close();
            throw new RollcallException(
                    ExitCode.DATA,
                    "the database of member " + Long.toHexString(origin.memberId()) + " is damaged and was not"
                            + " uploaded: " + e.getMessage()
                            + "; see "
                            + Runbooks.REPLACE_MEMBER);
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
    }

    /** Returns the same content, marked as not confirmed by a quorum. Closing either snapshot closes both. */
    public Snapshot unconfirmed() {
        return unconfirmedAt(origin.revision);
    }

    /** Returns the same content as {@link #unconfirmed} does, with another revision. */
    public Snapshot unconfirmedAt(long revision) {
        Origin changed = new Origin(
                origin.time,
                origin.clusterId,
                revision,
                origin.etcdVersion,
                Quorum.UNCONFIRMED,
                origin.memberId,
                origin.members);
        return new Snapshot(changed, content, digest, database);
    }

    public DatabaseSummary database() {
        return database;
    }

    public Origin origin() {
        return origin;
    }

    public FileRange content() {
        return content;
    }

    public long size() {
        return content.length();
    }

    public String digest() {
        return digest;
    }

    /** Releases the disk space. */
    @Override
    public void close() {
        try {
            content.file().close();
        } catch (IOException e) {
            Log.of("backup").trace(e);
        }
    }

    private static OutputStream both(OutputStream first, OutputStream second) {
        return new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                first.write(value);
                second.write(value);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                first.write(bytes, offset, length);
                second.write(bytes, offset, length);
            }
        };
    }
}
