package io.github.rollcall.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What etcd 3.4.23 itself answered and wrote, read back. */
class EtcdMembershipTest {
    private static final String FIRST_LIST = """
            [{"id":1071220052590089545,"peerURLs":["http://127.88.1.6:2380"],"name":"c"},
             {"id":2927498564491941778,"peerURLs":["http://127.88.1.4:2380"],"name":"a"},
             {"id":9457122546023421491,"peerURLs":["http://127.88.1.5:2380"],"name":"b"}]
            """;

    @Test
    void knowsTheListOfANewClusterByItsIds() {
        EtcdMembership list = EtcdMembership.ofPeer("b3ddbacab3ed287a", FIRST_LIST);

        assertThat(list.isFounding("tok")).isTrue();
        assertThat(list.isFounding("another")).isFalse();
        assertThat(list.byId(2927498564491941778L).name()).isEqualTo("a");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # A member has started.
            "name":"a"          | "name":"a","clientURLs":["http://127.88.1.4:2379"]
            # One was added later.
            1071220052590089545 | 17
            """)
    void aListThatHasChangedIsNoNewClusters(String first, String later) {
        EtcdMembership list = EtcdMembership.ofPeer("b3ddbacab3ed287a", FIRST_LIST.replace(first, later));

        assertThat(list.isFounding("tok")).isFalse();
    }

    /** etcd 3.4 starts with an empty one, and takes in one member after the other. Whoever followed the first would found a second cluster. */
    @Test
    void aPartOfTheListAsOfAMemberThatReadsItsLogIsNoNewClusters() {
        String first = FIRST_LIST.lines().findFirst().orElseThrow().replaceFirst(",$", "]");

        for (String part : List.of("[]", first)) {
            assertThat(EtcdMembership.ofPeer("b3ddbacab3ed287a", part).isFounding("tok"))
                    .as(part)
                    .isFalse();
        }
    }
}
