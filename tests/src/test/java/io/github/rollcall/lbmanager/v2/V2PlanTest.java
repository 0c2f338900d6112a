package io.github.rollcall.lbmanager.v2;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.etcd.EtcdEntry;
import io.github.rollcall.membership.MemberClass;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which v3 keys an import writes and deletes. */
class V2PlanTest {
    private static final long COPIED_AT = 100;

    /**
     * A key is its name, which starts with {@code s} in class single, and these words: {@code v2=INDEX}, {@code ttl},
     * {@code record=INDEX}, and {@code copy} or {@code foreign} for a v3 key that the importer or another client wrote. Its
     * directory can be {@code gone}, or {@code moved} if it was created again.
     */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            a new key is copied                  | UNKNOWN     | m1 v2=1; m2 v2=2                  | m1 COPY, m2 COPY
            a handled key needs nothing          | UNKNOWN     | m1 v2=1 record=1 copy             | ''
            a key deleted in v3 stays deleted    | UNKNOWN     | m1 v2=1 record=1                  | ''
            a key that is set again is copied    | UNKNOWN     | m1 v2=2 record=1 copy             | m1 COPY
            a copy is deleted with its original  | UNKNOWN     | m1 record=1 copy                  | m1 DELETE
            a rewritten copy is not deleted      | UNKNOWN     | m1 record=1 foreign               | m1 FORGET
            a record without keys is deleted     | UNKNOWN     | m1 record=1                       | m1 FORGET
            a foreign key is not touched         | V2_IS_NEWER | m1 foreign                        | ''
            a foreign key is not overwritten     | V2_IS_NEWER | m1 v2=1 foreign                   | m1 SKIP it already exists in v3
            foreign keys of class multiple mix   | UNKNOWN     | m1 v2=1; m2 foreign               | m1 COPY
            an old key does not start a switch   | UNKNOWN     | s1 v2=1; m2 foreign               | s1 SKIP it would replace the v3 key m2
            an old key does not undo a switch    | UNKNOWN     | m1 v2=1; s2 foreign               | m1 SKIP it would replace the v3 key s2
            a copy is no obstacle                | UNKNOWN     | s1 v2=2; s2 v2=1 record=1 copy    | s1 COPY
            a newer key starts a switch          | V2_IS_NEWER | s1 v2=1; m2 foreign               | s1 COPY
            the last key of class single wins    | UNKNOWN     | s1 v2=3; s2 v2=2; m3 v2=1         | m3 SKIP superseded by s1, s1 COPY, s2 SKIP superseded by s1
            the last key decides the class       | UNKNOWN     | m1 v2=1; s2 v2=2; m3 v2=3         | m1 COPY, m3 COPY, s2 SKIP superseded by m3
            a heartbeat does not undo a switch   | V2_IS_NEWER | s1 v2=2 ttl record=1              | ''
            a heartbeat writes nothing           | V2_IS_NEWER | m1 v2=2 ttl record=1 copy         | ''
            a heartbeat restores a deleted key   | V2_IS_NEWER | m1 v2=2 ttl record=1              | m1 COPY
            the first write is no heartbeat      | V2_IS_NEWER | s1 v2=1 ttl                       | s1 COPY
            a key without a TTL switches back    | V2_IS_NEWER | s1 v2=2 record=1                  | s1 COPY
            a deleted directory keeps the copy   | UNKNOWN     | m1 record=1 copy gone             | m1 KEEP its directory was deleted or replaced in v2
            a new directory keeps the copy       | UNKNOWN     | m1 record=1 copy moved            | m1 KEEP its directory was deleted or replaced in v2
            a store that went back keeps it      | UNKNOWN     | m1 record=50 copy                 | m1 KEEP its directory was deleted or replaced in v2
            a heartbeat notes a new directory    | V2_IS_NEWER | s1 v2=2 ttl record=1 copy moved   | s1 NOTE
            a copy that was kept is kept once    | UNKNOWN     | m1 record=0 copy lost gone        | ''
            an old record needs no note          | UNKNOWN     | m1 v2=1 record=1 copy old         | ''
            an old record notes a new directory  | UNKNOWN     | m1 v2=1 record=1 copy old moved   | m1 NOTE
            an old record follows a deletion     | UNKNOWN     | m1 record=1 copy old              | m1 DELETE
            an old record outlasts its directory | UNKNOWN     | m1 record=1 copy old gone         | m1 KEEP its directory was deleted or replaced in v2
            an old record sees a new directory   | UNKNOWN     | m1 record=1 copy old moved        | m1 KEEP its directory was deleted or replaced in v2
            """)
    void theImportMirrorsOnlyItsOwnKeys(String scene, V2Plan.Order order, String keys, String expected) {
        List<V2Plan.Step> steps = V2Plan.of(
                Arrays.stream(keys.split("; ", -1)).map(V2PlanTest::key).toList(), order);

        assertThat(steps.stream()
                        .map(step -> (step.key().name() + " " + step.action() + " " + step.reason()).strip())
                        .collect(Collectors.joining(", ")))
                .as(scene)
                .isEqualTo(expected);
    }

    private static V2Plan.Key key(String text) {
        List<String> words = List.of(text.split(" ", -1));
        String name = words.get(0);
        V2Directory recorded = new V2Directory("c", 0, 1);
        V2Directory present = words.contains("moved") ? new V2Directory("c", 0, 2) : recorded;
        return new V2Plan.Key(
                name,
                name.startsWith("s") ? MemberClass.SINGLE : MemberClass.MULTIPLE,
                value(words, "v2=")
                        .map(index -> new V2Key(name, "", Long.parseLong(index), words.contains("ttl"), present)),
                value(words, "copy")
                        .map(any -> COPIED_AT)
                        .or(() -> value(words, "foreign").map(any -> COPIED_AT + 1))
                        .map(revision -> new EtcdEntry(name, "", 1, revision, 0)),
                value(words, "record=")
                        .map(index -> new EtcdEntry(name, record(words, index, recorded), 1, COPIED_AT, 0)),
                new V2Plan.Surroundings(50, words.contains("gone") ? List.of() : List.of(present)));
    }

    /** An {@code old} record has no directory, and a {@code lost} one belongs to a copy that was kept. */
    private static String record(List<String> words, String index, V2Directory directory) {
        if (words.contains("lost")) {
            return V2Record.ofLostKey(COPIED_AT).value();
        }
        return words.contains("old") ? index : new V2Record(Long.parseLong(index), directory.id(), 0).value();
    }

    private static Optional<String> value(List<String> words, String prefix) {
        return words.stream()
                .filter(word -> word.startsWith(prefix))
                .map(word -> word.substring(prefix.length()))
                .findAny();
    }
}
