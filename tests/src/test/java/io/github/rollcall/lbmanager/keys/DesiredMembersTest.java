package io.github.rollcall.lbmanager.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.lbmanager.keys.DesiredMembers.Key;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.membership.MemberKey;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Keys are written as class, member and revision: "single/i-a@3". */
class DesiredMembersTest {
    private static final String PREFIX = "elb/us-east-1/web/";

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "no key,                      '',                                         '',      ''",
        "multiple,                    multiple/i-a@1 multiple/i-b@2,              i-a i-b, ''",
        "single,                      single/i-a@1,                               i-a,     ''",
        "upgrade: another put,        single/i-a@1 single/i-b@2,                  i-b,     single/i-a",
        "rollback: the first again,   single/i-a@3 single/i-b@2,                  i-a,     single/i-b",
        "faster than we look,         single/i-a@1 single/i-b@2 single/i-c@3,     i-c,     single/i-a single/i-b",
        "single put last,             multiple/i-a@1 multiple/i-b@2 single/i-c@3, i-c,     multiple/i-a multiple/i-b",
        "multiple put last,           single/i-c@1 multiple/i-a@2 multiple/i-b@3, i-a i-b, single/i-c",
        "one of multiple put last,    multiple/i-a@1 single/i-c@2 multiple/i-b@3, i-a i-b, single/i-c",
        "the same member in both,     multiple/i-a@1 single/i-a@2,                i-a,     multiple/i-a",
        "one transaction,             single/i-a@5 single/i-b@5,                  i-b,     single/i-a",
    })
    void theClassWhoseKeyWasPutLastCounts(String name, String keys, String members, String stale) {
        List<Key> all = words(keys).map(DesiredMembersTest::key).toList();

        DesiredMembers desired = DesiredMembers.of(all);

        assertThat(desired.members())
                .extracting(Member::id)
                .containsExactlyInAnyOrder(words(members).toArray(String[]::new));
        assertThat(desired.stale())
                .extracting(k -> k.text().substring(PREFIX.length()))
                .containsExactlyInAnyOrder(words(stale).toArray(String[]::new));
        List<Key> left = all.stream().filter(k -> !desired.stale().contains(k)).toList();
        assertThat(DesiredMembers.of(left))
                .as("second round")
                .isEqualTo(new DesiredMembers(desired.memberClass(), desired.members(), List.of(), desired.revision()));
    }

    private static Key key(String text) {
        String[] keyAndRevision = text.split("@");
        String key = PREFIX + keyAndRevision[0];
        MemberKey parsed = MemberKey.parse(key);
        return new Key(key, parsed.balancer().memberClass(), parsed.member(), Long.parseLong(keyAndRevision[1]));
    }

    private static Stream<String> words(String text) {
        return Stream.of(text.split(" ")).filter(word -> !word.isEmpty());
    }
}
