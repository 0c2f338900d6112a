package io.github.rollcall.etcdcluster.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class BackupListingTest {
    private static final List<Backup> MANY = Collections.nCopies(
            1000, new Backup("etcd/a.db", Instant.parse("2026-03-02T12:00:00.5Z"), 0xabc, 7, "3.5.16", "00", 2048));

    @Test
    void jsonIsNeverHeldInMemoryAsAWhole() {
        List<String> pieces = new ArrayList<>();
        BackupListing.json(MANY, pieces::add);

        assertThat(pieces).allMatch(piece -> piece.length() < 1000);
        assertThat(JsonParser.parseString(String.join("", pieces)).getAsJsonArray())
                .hasSize(1000);
    }

    @Test
    void theTableIsAlignedAndWrittenByLine() {
        List<String> lines = new ArrayList<>();
        BackupListing.table(MANY, lines::add);

        assertThat(lines)
                .hasSize(1001)
                .startsWith(
                        "TIME                  REVISION  SIZE    CLUSTER  ETCD    KEY\n",
                        "2026-03-02T12:00:00Z  7         2.0KiB  abc      3.5.16  etcd/a.db\n");
    }
}
