package io.github.rollcall.etcdcluster.files;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import com.sun.management.ThreadMXBean;
import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdMembership;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the files that are hard to get from a real etcd. {@link UpdatedMemberTest} reads real files. */
class RaftFilesTest {
    private static final EtcdMember ADDED = new EtcdMember(10, "", List.of("first"), List.of(), true);
    private static final EtcdMember OTHER = new EtcdMember(11, "b", List.of("taken"), List.of(), true);

    private final List<Path> log = new ArrayList<>();

    @TempDir
    private Path folder;

    @Test
    void updatesFromAllFilesApplyUnlessEtcdRejectsThem() throws IOException {
        logFile(
                0,
                publish(1, "old"),
                move(2, "second"),
                entry(3, 0, proto(Map.of(4, "x".repeat(5 << 20)))),
                publish(4, "a"));
        logFile(5, move(5, "taken"), entry(6, 1, proto(Map.of(2, 0, 3, 10))));

        assertThat(member()).isEqualTo(new EtcdMember(10, "a", List.of("second"), List.of("client"), false));
    }

    @Test
    void aFormerMemberDoesNotUndoAnUpdateInTheDatabase() throws IOException {
        snapshot(1, "a");
        logFile(0, move(2, "taken"));
        EtcdMember moved = new EtcdMember(10, "a", List.of("taken"), List.of(), false);
        EtcdMembership restored = new EtcdMembership(7, List.of(moved, OTHER));

        assertThat(RaftFiles.correct(restored, folder, log)).isEqualTo(restored);
    }

    @Test
    void entriesThatANewLeaderReplacedDoNotApply() throws IOException {
        logFile(0, publish(1, "a"), move(2, "second"), entry(1, 0, ByteString.EMPTY));

        assertThat(member()).isEqualTo(ADDED);
    }

    @Test
    void aSnapshotReplacesTheEntriesUpToItsIndex() throws IOException {
        snapshot(1, "older");
        snapshot(16, "a");
        logFile(3, publish(16, "old"));
        assertThat(member()).isEqualTo(new EtcdMember(10, "a", List.of("second"), List.of(), false));

        logFile(17, publish(17, "new"));
        assertThat(member().name()).isEqualTo("new");
    }

    @ParameterizedTest
    @ValueSource(ints = {25_000, 100_000})
    void theKeysOfTheV2ApiAreNotLoaded(int keys) throws IOException {
        Map<String, Object> children = new TreeMap<>();
        for (int i = 0; i < keys; i++) {
            children.put("key" + i, Map.of("Value", "x".repeat(110)));
        }
        snapshot(1, "a", children);
        logFile(0);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        // The first call also loads classes.
        assertThat(member().name()).isEqualTo("a");

        long before = threads.getCurrentThreadAllocatedBytes();
        assertThat(member().name()).isEqualTo("a");
        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(1 << 20);
    }

    @Test
    void theDatabaseAppliesIfTheSnapshotIsTruncated() throws IOException {
        Path file = snapshot(1, "a");
        logFile(0);
        byte[] whole = Files.readAllBytes(file);

        for (int size = 0; size < whole.length; size++) {
            Files.write(file, Arrays.copyOf(whole, size));
            assertThat(member()).as("%d bytes", size).isEqualTo(ADDED);
        }
    }

    @Test
    void theDatabaseAppliesIfEntriesAreMissingOrTheSnapshotIsDamaged() throws IOException {
        snapshot(1, "a");
        logFile(5, publish(5, "a"));
        assertThat(member()).isEqualTo(ADDED);

        Files.writeString(snapshot(6, "a"), "damaged");
        assertThat(member()).isEqualTo(ADDED);
    }

    @Test
    void theAttributesOfEtcd36ReplaceEarlierAttributes() throws IOException {
        ByteString request = proto(Map.of(1, 10, 2, proto(Map.of(1, "a", 2, "url"))));
        logFile(0, publish(1, "old"), entry(2, 0, proto(Map.of(1301, request))));

        assertThat(member()).isEqualTo(new EtcdMember(10, "a", List.of("first"), List.of("url"), true));
    }

    @Test
    void aPartlyWrittenRecordLosesNoEarlierUpdate() throws IOException {
        Path file = logFile(0, publish(1, "a"), move(2, "second"));
        byte[] whole = Files.readAllBytes(file);
        for (int end = publish(1, "a").size() + 8; end < whole.length; end++) {
            for (int size : List.of(end, 4096)) {
                Files.write(file, Arrays.copyOf(Arrays.copyOf(whole, end), size));
                assertThat(member().name()).as("%d of %d bytes", end, size).isEqualTo("a");
            }
        }
    }

    @Test
    void aDamagedLogStillGivesAUsableList() throws IOException {
        Path file = logFile(0, publish(1, "a"), move(2, "second"));
        byte[] whole = Files.readAllBytes(file);
        Random random = new Random(1);
        for (int position = 0; position < whole.length; position++) {
            byte[] damaged = whole.clone();
            damaged[position] = (byte) random.nextInt();
            Files.write(file, damaged);
            assertThat(member().peerUrls()).isNotEmpty();
        }
    }

    private EtcdMember member() {
        EtcdMembership cluster = RaftFiles.correct(new EtcdMembership(7, List.of(ADDED, OTHER)), folder, log);
        assertThat(cluster.members()).hasSize(2).contains(OTHER);
        return cluster.byId(ADDED.id());
    }

    private Path snapshot(int index, String name) throws IOException {
        return snapshot(index, name, Map.of());
    }

    /** etcd keeps its members below {@code /0}, and the keys of the v2 API below {@code /1}. */
    private Path snapshot(int index, String name, Map<String, Object> v2Keys) throws IOException {
        Map<String, ?> tree = Map.of(
                "attributes", Map.of("Value", "{\"name\":\"" + name + "\"}"),
                "raftAttributes", Map.of("Value", "{\"peerURLs\":[\"second\"]}"));
        for (String parent : List.of("a", "members")) {
            tree = Map.of(parent, Map.of("Children", tree));
        }
        Map<String, ?> top = Map.of("0", Map.of("Children", tree), "1", Map.of("Children", v2Keys));
        tree = Map.of("Root", Map.of("Children", new TreeMap<>(top)));
        ByteString metadata = ByteString.fromHex("ffff");
        ByteString content = proto(Map.of(2, proto(Map.of(1, new Gson().toJson(tree), 2, metadata))));
        return Files.write(folder.resolve("%016x-%016x.snap".formatted(1, index)), content.toByteArray());
    }

    private Path logFile(int firstIndex, ByteString... records) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (ByteString record : records) {
            long padding = -record.size() & 7;
            out.write(ByteBuffer.allocate(8 + record.size() + (int) padding)
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .putLong(record.size() | (padding == 0 ? 0 : (0x80 | padding) << 56))
                    .put(record.toByteArray())
                    .array());
        }
        Path file = folder.resolve("%016x-%016x.wal".formatted(log.size(), firstIndex));
        log.add(file);
        return Files.write(file, out.toByteArray());
    }

    private static ByteString publish(int index, String name) {
        String json = "{\"name\":\"" + name + "\",\"clientURLs\":[\"client\"]}";
        return entry(index, 0, proto(Map.of(2, "PUT", 3, "/0/members/a/attributes", 4, json)));
    }

    private static ByteString move(int index, String url) {
        return entry(index, 1, proto(Map.of(2, 2, 3, 10, 4, "{\"peerURLs\":[\"" + url + "\"]}")));
    }

    private static ByteString entry(int index, int type, ByteString data) {
        return proto(Map.of(1, 2, 3, proto(Map.of(1, type, 3, index, 4, data))));
    }

    private static ByteString proto(Map<Integer, Object> fields) {
        UnknownFieldSet.Builder message = UnknownFieldSet.newBuilder();
        new TreeMap<>(fields).forEach((number, value) -> {
            Field.Builder field = Field.newBuilder();
            if (value instanceof Integer integer) {
                field.addVarint(integer);
            } else {
                field.addLengthDelimited(
                        value instanceof ByteString bytes ? bytes : ByteString.copyFromUtf8(value.toString()));
            }
            message.addField(number, field.build());
        });
        return message.build().toByteString();
    }
}
