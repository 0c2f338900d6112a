package io.github.rollcall.etcdcluster.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.github.rollcall.etcdcluster.history.Backup;
import io.github.rollcall.etcdcluster.history.HistoryReader;
import io.github.rollcall.etcdcluster.history.MemoryStore;
import io.github.rollcall.etcdcluster.history.Provenance;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BackupListingTest {
    private static final List<Backup> MANY = Collections.nCopies(
            1000, new Backup("etcd/a.db", Instant.parse("2026-03-02T12:00:00.5Z"), 0xabc, 7, "3.5.16", "00", 2048));

    @Test
    void jsonIsNeverHeldInMemoryAsAWhole() {
        List<String> pieces = new ArrayList<>();
        new BackupListing(MANY, Map.of()).json(pieces::add);

        assertThat(pieces).allMatch(piece -> piece.length() < 1000);
        assertThat(JsonParser.parseString(String.join("", pieces)).getAsJsonArray())
                .hasSize(1000);
    }

    @Test
    void jsonNamesEachBackupsGroupIfItIsRecorded() {
        MemoryStore store = new MemoryStore();
        store.add(Instant.EPOCH, 1, 5, Provenance.NONE);
        store.add(Instant.EPOCH, 2, 5, Provenance.of(Map.of("rollcall-group", "blue", "rollcall-history", "1")));
        store.add(Instant.EPOCH, 3, 5, Provenance.of(Map.of("rollcall-group", "green", "rollcall-history", "2")));
        StringBuilder json = new StringBuilder();

        BackupListing.of(new HistoryReader(store).read()).json(json::append);

        assertThat(JsonParser.parseString(json.toString()).getAsJsonArray())
                .extracting(backup -> backup.getAsJsonObject().get("group").toString())
                .containsExactly("\"green\"", "\"blue\"", "null");
    }

    @Test
    void theTableIsAlignedAndWrittenByLine() {
        List<String> lines = new ArrayList<>();
        new BackupListing(MANY, Map.of()).table(lines::add);

        assertThat(lines)
                .hasSize(1001)
                .startsWith(
                        "TIME                  REVISION  SIZE    CLUSTER  ETCD    KEY\n",
                        "2026-03-02T12:00:00Z  7         2.0KiB  abc      3.5.16  etcd/a.db\n");
    }
}
