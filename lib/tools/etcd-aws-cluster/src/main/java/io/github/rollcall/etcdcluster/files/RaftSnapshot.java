package io.github.rollcall.etcdcluster.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.stream.JsonReader;
import com.google.protobuf.CodedInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Reads the members from a Raft snapshot, which holds etcd's v2 store as a tree in JSON. The tree also has all keys of the v2 API,
 * so it may not fit into the heap.
 */
@NullMarked
final class RaftSnapshot {
    private static final List<String> PATH_OF_MEMBERS =
            List.of("Root", "Children", "0", "Children", "members", "Children");

    private RaftSnapshot() {}

    /** Returns the node of each member, by its ID in hexadecimal. */
    static JsonObject members(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file)) {
            channel.position(offsetOfTree(channel));
            // This reader accepts the binary fields that follow the tree.
            JsonReader tree = new JsonReader(new InputStreamReader(Channels.newInputStream(channel), UTF_8));
            for (String name : PATH_OF_MEMBERS) {
                tree.beginObject();
                while (!tree.nextName().equals(name)) {
                    tree.skipValue();
                }
            }
            return JsonParser.parseReader(tree).getAsJsonObject();
        }
    }

    private static int offsetOfTree(FileChannel channel) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(Channels.newInputStream(channel));
        // With this limit, a truncated file fails although its end is not read.
        in.pushLimit(Math.toIntExact(channel.size()));
        ProtoMessage.enter(in, ProtoField.SNAPSHOT_FILE_DATA);
        ProtoMessage.enter(in, ProtoField.SNAPSHOT_DATA);
        return in.getTotalBytesRead();
    }
}
