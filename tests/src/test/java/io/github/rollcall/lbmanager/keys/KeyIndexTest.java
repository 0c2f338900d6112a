package io.github.rollcall.lbmanager.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.etcd.PrefixWatcher;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.membership.MemberKey;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Verifies that no key, however malformed, affects a valid one. */
class KeyIndexTest {
    private static final String VALID = "/p/elb/us-east-1/web/multiple/i-1";
    private static final LoadBalancerId WEB = new LoadBalancerId(LoadBalancerId.Kind.ELB, "us-east-1", "web");

    private final KeyIndex state = new KeyIndex("/p");

    @Test
    void aVeryLongKeyIsMalformedAndIsLoggedShortened() {
        String region = "/p/elb/us" + "-a".repeat(4_000) + "/web/multiple/i-1";
        String member = VALID + "1".repeat(1_000_000);

        String log = InProcess.logOf(() -> state.apply(new TreeMap<>(Map.of(VALID, 1L, region, 2L, member, 3L))));

        assertThat(state.members(WEB).members()).containsExactly(new Member("i-1", null));
        assertThat(log.lines()).hasSize(2).allMatch(line -> line.contains("the limit is 1024") && line.length() < 500);

        state.apply(Map.of(region, PrefixWatcher.DELETED));
        assertThat(state.malformedCount()).isOne();
    }

    @Test
    void aFloodOfMalformedKeysIsSummarizedInTheLog() {
        Map<String, Long> keys = new HashMap<>();
        for (long i = 1; i <= 1_500; i++) {
            keys.put("/p/nonsense-" + i, i);
        }

        String log = InProcess.logOf(() -> state.apply(keys));

        assertThat(log).hasLineCount(1_001).contains("more malformed keys are ignored keys=500");
    }

    @Test
    void mutatedKeysAreAcceptedExactlyIfTheyParse() {
        Random random = new Random(29);
        List<String> seeds = List.of(
                "elb/us-east-1/web/multiple/i-0abc",
                "alb/us-gov-west-1/api/multiple/[fd00::5]:80",
                "alb/eu-west-1/api/multiple/10.0.0.5:8080",
                "route53/cn-north-1/Z1/*.example.com./multiple/10.0.0.5");
        List<String> pieces = List.of("/", "-a", ".", ":", "[", "]", "0", "9", "f", "\0", "\n", "\u00ff", "a.", "");
        Map<String, Long> keys = new TreeMap<>();
        for (long i = 1; i <= 5_000; i++) {
            StringBuilder key = new StringBuilder(seeds.get(random.nextInt(seeds.size())));
            int at = random.nextInt(key.length());
            String piece = pieces.get(random.nextInt(pieces.size()));
            key.replace(at, at + random.nextInt(3), piece.repeat(random.nextInt(10) == 0 ? random.nextInt(3_000) : 1));
            keys.put("/p/" + key, i);
        }
        Map<LoadBalancerId, Set<Member>> expected = new HashMap<>();
        int malformed = 0;
        for (String key : keys.keySet()) {
            try {
                MemberKey parsed = MemberKey.parse(key.substring("/p/".length()));
                expected.computeIfAbsent(LoadBalancerId.of(parsed.balancer()), id -> new HashSet<>())
                        .add(parsed.member());
            } catch (IllegalArgumentException e) {
                malformed++;
            }
        }

        InProcess.logOf(() -> state.apply(keys));

        assertThat(state.malformedCount()).isEqualTo(malformed).isPositive();
        assertThat(state.balancers()).isEqualTo(expected.keySet()).isNotEmpty();
        expected.forEach(
                (id, members) -> assertThat(state.members(id).members()).isEqualTo(members));

        keys.replaceAll((key, revision) -> PrefixWatcher.DELETED);
        state.apply(keys);
        assertThat(state.balancers()).isEmpty();
        assertThat(state.malformedCount()).isZero();
    }

    @Test
    void aMalformedKeyIsListedAndMakesTheIndexNotEmpty() {
        assertThat(state.isEmpty()).isTrue();
        state.apply(Map.of(VALID, 1L));
        assertThat(state.isEmpty()).isFalse();

        InProcess.logOf(() -> state.apply(Map.of(VALID, PrefixWatcher.DELETED, "/p/nonsense", 2L)));

        assertThat(state.isEmpty()).isFalse();
        assertThat(state.malformed(5)).hasSize(1);
    }

    @Test
    void anotherSpellingOfANameIsReadInBothClasses() {
        String spelled = "route53/eu-west-1/Z1/WWW.example.com./";

        LoadBalancerId name = state.apply(Map.of("/p/" + spelled + "single/10.0.0.1", 1L))
                .iterator()
                .next();

        assertThat(state.prefixesOf(name)).containsExactly("route53/us-east-1/Z1/www.example.com/", spelled);
    }
}
