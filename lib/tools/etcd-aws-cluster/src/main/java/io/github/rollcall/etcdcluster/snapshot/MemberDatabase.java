package io.github.rollcall.etcdcluster.snapshot;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Reads the member list from a member's file {@code member/snap/db}. It reads no pages of other buckets, however large the file is. */
@NullMarked
public final class MemberDatabase implements BoltTree.Visitor {
    private static final String BUCKET = "members";

    /** The entries of a damaged page can refer to the same long value any number of times. */
    private static final int MOST_BYTES = 2 << 20;

    private final PageReader file;
    private final List<String> members = new ArrayList<>();
    private long bytes;

    private MemberDatabase(PageReader file) {
        this.file = file;
    }

    /** Returns a JSON object for each member. The file may be in use by etcd. */
    public static List<String> members(Path database) throws IOException, DamagedDatabaseException {
        try (FileChannel channel = FileChannel.open(database)) {
            PageReader file = new PageReader(channel);
            MemberDatabase reader = new MemberDatabase(file);
            new BoltTree(file, BoltMeta.read(file, channel.size()), reader).walkBuckets();
            return List.copyOf(reader.members);
        }
    }

    @Override
    public boolean enter(String bucket) {
        return bucket.equals(BUCKET);
    }

    @Override
    public void entry(String bucket, byte[] key, long position, long length)
            throws IOException, DamagedDatabaseException {
        bytes += key.length + length;
        if (bytes > MOST_BYTES) {
            throw new DamagedDatabaseException("the member list has more than " + MOST_BYTES + " bytes");
        }
        members.add(new String(file.bytes(position, (int) length), StandardCharsets.UTF_8));
    }
}
