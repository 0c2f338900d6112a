package io.github.rollcall.etcdcluster.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.github.rollcall.etcd.EtcdMembership;
import io.github.rollcall.etcdcluster.node.EtcdVersion;
import io.github.rollcall.etcdcluster.probe.BootstrapOffer;
import io.github.rollcall.etcdcluster.snapshot.DamagedDatabaseException;
import io.github.rollcall.etcdcluster.snapshot.MemberDatabase;
import io.github.rollcall.etcdcluster.snapshot.TestDatabase;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.EtcdLab.Node;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Seeded property tests for etcd's data files and for what peers and programs send. {@code -Drollcall.seed} varies them. */
class ParserPropertiesTest {
    private static final long SEED = Long.getLong("rollcall.seed", 20_260_101);
    private static final int PAGE = 4096;

    @TempDir
    private Path folder;

    private final Random random = new Random(SEED);

    @Test
    void aDamagedLogIsNeverAnEmptyDataDirectory() throws IOException {
        Path log = Files.createDirectories(folder.resolve("member/wal")).resolve("0.wal");
        int refused = 0;
        for (int i = 0; i < 500; i++) {
            Files.write(log, mutated(HexFormat.of().parseHex(DataDirectoryTest.LOG)));
            try {
                assertThat(DataDirectory.read(folder, null).isInitialised())
                        .as("seed %d, case %d", SEED, i)
                        .isTrue();
            } catch (RollcallException failure) {
                assertThat(failure.exit()).isEqualTo(ExitCode.DATA);
                refused++;
            }
        }
        assertThat(refused).isBetween(1, 499);
    }

    @Test
    void nestedGroupsInALogDoNotOverflowTheStack() throws IOException {
        byte[] bytes = new byte[PAGE];
        // Each byte opens a protocol buffer group.
        Arrays.fill(bytes, (byte) 0x0b);
        ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).putInt(16, PAGE - 24);
        Files.write(Files.createDirectories(folder.resolve("member/wal")).resolve("0.wal"), bytes);

        assertThatThrownBy(() -> DataDirectory.read(folder, null)).hasMessageContaining("is damaged");
    }

    @Test
    void aDamagedDatabaseDoesNotPreventARestart() throws IOException {
        try (EtcdLab lab = EtcdLab.cluster(1)) {
            Node node = lab.nodes().get(0);
            long id = node.status().memberId();
            node.kill();
            Path db = node.dataDir.resolve("member/snap/db");
            byte[] whole = Files.readAllBytes(db);

            for (int i = 0; i < 300; i++) {
                Files.write(db, mutated(whole));
                assertThat(DataDirectory.read(node.dataDir, null).memberId())
                        .as("seed %d, case %d", SEED, i)
                        .isEqualTo(id);
            }
        }
    }

    /** Twelve levels of branch pages, each with 200 references to the next, would take 200^12 reads. */
    @Test
    void aTreeThatRepeatsItsPagesIsRefused() throws IOException {
        ByteBuffer db = database(16);
        for (int page = 2; page < 14; page++) {
            db.putShort(page * PAGE + 8, (short) 1).putShort(page * PAGE + 10, (short) 200);
            for (int element = 1; element <= 200; element++) {
                db.putLong(page * PAGE + element * 16 + 8, page + 1);
            }
        }
        db.putShort(14 * PAGE + 8, (short) 2);

        assertRefused(db, "page 2");
    }

    @Test
    void aPageThatRepeatsLongKeysIsRefused() throws IOException {
        ByteBuffer db = database(66);
        db.putShort(2 * PAGE + 8, (short) 2).putShort(2 * PAGE + 10, (short) 4000);
        for (int element = 1; element <= 4000; element++) {
            db.putInt(2 * PAGE + element * 16 + 8, 150_000 + element);
        }

        assertRefused(db, "page 2");
    }

    /** A crash can leave the newer meta page half written. etcd then uses the older one. */
    @Test
    void aMetaPageWithAWrongChecksumIsIgnored() throws IOException, DamagedDatabaseException {
        byte[] db = TestDatabase.of(7, 100);
        db[PAGE + 32] = 99;

        assertThat(MemberDatabase.members(Files.write(folder.resolve("db"), db)))
                .isEmpty();

        db[32] = 99;
        assertRefused(ByteBuffer.wrap(db), "no valid meta page");
    }

    /** Returns an empty bbolt file whose root is page 2. */
    private static ByteBuffer database(int pages) {
        byte[] valid = TestDatabase.of(1, (pages - 4) * PAGE);
        ByteBuffer db =
                ByteBuffer.allocate(pages * PAGE).order(ByteOrder.LITTLE_ENDIAN).put(valid, 0, 2 * PAGE);
        for (int page = 2; page < pages; page++) {
            db.putLong(page * PAGE, page);
        }
        return db;
    }

    private void assertRefused(ByteBuffer db, String fault) throws IOException {
        byte[] bytes = new byte[db.capacity()];
        db.get(0, bytes);
        Path file = Files.write(folder.resolve("db"), bytes);

        assertThatThrownBy(() -> MemberDatabase.members(file))
                .isInstanceOf(DamagedDatabaseException.class)
                .hasMessageContaining(fault);
    }

    @Test
    void anOfferSurvivesItsOwnFormat() {
        for (int i = 0; i < 300; i++) {
            BootstrapOffer offer = new BootstrapOffer(
                    random.nextBoolean() ? text() : null,
                    text(),
                    random.nextBoolean(),
                    random.nextBoolean() ? text() : null);

            assertThat(BootstrapOffer.of(offer.toJson())).isEqualTo(offer);
        }
    }

    @Test
    void aMalformedPeerResponseIsAnOrdinaryFailure() {
        String offer = new BootstrapOffer("i-0000000a=http://10.0.0.1:2380", "etcd", true).toJson();
        String members = "[{\"id\":1,\"name\":\"a\",\"peerURLs\":[\"http://10.0.0.1:2380\"],\"clientURLs\":[]}]";

        assertOnlyOrdinaryFailures(offer, BootstrapOffer::of);
        assertOnlyOrdinaryFailures(members, json -> EtcdMembership.ofPeer("7", json));
    }

    private void assertOnlyOrdinaryFailures(String valid, Consumer<String> parser) {
        for (String nested : List.of("[".repeat(200_000), "{\"x\":".repeat(50_000), "[{\"x\":" + "[".repeat(200_000))) {
            assertThatThrownBy(() -> parser.accept(nested)).isInstanceOf(RuntimeException.class);
        }
        for (int i = 0; i < 1000; i++) {
            String input = new String(mutated(valid.getBytes(StandardCharsets.UTF_8)), StandardCharsets.UTF_8);
            Throwable thrown = catchThrowable(() -> parser.accept(input));

            assertThat(thrown == null || thrown instanceof RuntimeException)
                    .as("%s: %s", input, thrown)
                    .isTrue();
        }
    }

    @Test
    void aVersionIsFoundInAnyText() {
        for (int i = 0; i < 300; i++) {
            EtcdVersion version = new EtcdVersion(random.nextInt(5), random.nextInt(100), random.nextInt(100));

            assertThat(EtcdVersion.find("etcd Version: " + version + "-" + text()))
                    .contains(version);
        }
        assertThat(EtcdVersion.find("9".repeat(200_000) + ".1.1")).isEmpty();
    }

    private String text() {
        return random.ints(random.nextInt(40), 0, 0x3000)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }

    /** Truncates the bytes or overwrites some, mostly near the start of a page, where the lengths and references are. */
    private byte[] mutated(byte[] original) {
        if (random.nextInt(5) == 0) {
            return Arrays.copyOf(original, random.nextInt(original.length));
        }
        byte[] bytes = original.clone();
        for (int changes = 1 + random.nextInt(6); changes > 0; changes--) {
            int at = random.nextInt(bytes.length);
            at = random.nextInt(4) == 0 ? at : at - at % PAGE + at % 128;
            bytes[at] = (byte) (random.nextBoolean() ? 0xff : random.nextInt(256));
        }
        return bytes;
    }
}
