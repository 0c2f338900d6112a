package io.github.rollcall.lbmanager.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.etcd.KeyRevisions;
import io.github.rollcall.etcd.PrefixWatcher;
import io.github.rollcall.etcd.WatchGap;
import io.github.rollcall.lbmanager.ChangeRules;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.cordon.BalancerCordons;
import io.github.rollcall.lbmanager.keys.KeyIndex;
import io.github.rollcall.lbmanager.keys.VanishedKeys;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.process.ChangeHistory;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when the members i-1 to i-3 leave after a gap of the watch, on simulated time. */
class VanishedKeysTest {
    private static final LoadBalancerId API = new LoadBalancerId(LoadBalancerId.Kind.ALB, "us-east-1", "api");
    private static final WatchGap LOST_ROUTE = new WatchGap(Duration.ofSeconds(80), false);

    private Duration elapsed = Duration.ZERO;
    private final MemoryRecords store = new MemoryRecords();
    private final KeyIndex keys = new KeyIndex("/p");
    private final VanishedKeys vanished = new VanishedKeys(keys, () -> elapsed.toNanos());
    private final LoadBalancerReconcilerTest.InMemory aws = new LoadBalancerReconcilerTest.InMemory();
    private final LoadBalancerReconciler reconciler = new LoadBalancerReconciler(
            keys,
            (_, _) -> Optional.of(BalancerCordons.NONE),
            vanished::awaitedIn,
            new Planner(new ChangeRules(ChangeRules.Policy.SYNC, 0, "100%", null, false), Optional.empty()),
            () -> null,
            store,
            id -> aws,
            new ChangeHistory(),
            () -> elapsed.toNanos());
    private final LoadBalancerState state = new LoadBalancerState(API, () -> Instant.EPOCH.plus(elapsed));

    VanishedKeysTest() {
        report(WatchGap.NONE, "+1 +2 +3");
    }

    /** Reports changes, and returns the members. {@code +1} writes a key, {@code =1} writes it in class single, and {@code -1} deletes it. */
    private String report(WatchGap gap, String changes) {
        KeyRevisions revisions = new KeyRevisions();
        for (String change : changes.split(" ", -1)) {
            String key = API + (change.startsWith("=") ? "/single" : "/multiple") + "/i-" + change.substring(1);
            store.keys.remove(key);
            revisions.put("/p/" + key, change.startsWith("-") ? PrefixWatcher.DELETED : store.put(key));
        }
        assertThat(vanished.apply(Map.copyOf(revisions), gap)).containsExactly(API);
        return after(0);
    }

    private String after(int seconds) {
        elapsed = elapsed.plusSeconds(seconds);
        for (int step = 0; Steps.next(reconciler, state) instanceof StepResult.Continue; step++) {
            assertThat(step).isLessThan(20);
        }
        return String.join(" ", aws.members.stream().map(Member::id).sorted().toList())
                .replace("i-", "");
    }

    @ParameterizedTest(name = "{0} s, election {1}: {2}")
    @CsvSource(textBlock = """
            80, false, -1 -2 -3,    1 2 3
            10, false, -1 +4,       1 2 3 4
            9,  false, -1 -2 -3,    ''
            80, false, -1 -2 -3 =4, 4
            80, false, -1 -a/b,     1 2 3
            # A deployment or a scale-in coincides with a restart of etcd.
            80, true,  -1 -2 -3 +4, 4
            80, true,  -1,          2 3
            29, true,  -1 -2 -3,    ''
            30, true,  -1 -2 -3,    1 2 3
            """)
    void membersStayOnlyIfTheirLeasesMayHaveExpired(int seconds, boolean hadElection, String changes, String members) {
        assertThat(report(new WatchGap(Duration.ofSeconds(seconds), hadElection), changes))
                .isEqualTo(members);
    }

    @Test
    void aKeyHasThirtySecondsToReturn() {
        report(LOST_ROUTE, "-1 -2 -3");
        after(29);

        assertThat(report(WatchGap.NONE, "+1")).isEqualTo("1 2 3");
        assertThat(after(1)).isEqualTo("1");
    }

    @Test
    void aKeyThatIsDeletedAfterTheGapActsImmediately() {
        report(LOST_ROUTE, "-1 -2");

        assertThat(report(WatchGap.NONE, "+2 -3")).isEqualTo("1 2");
        assertThat(report(WatchGap.NONE, "-2")).isEqualTo("1");
    }
}
