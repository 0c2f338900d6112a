package io.github.rollcall.etcd;

import static io.github.rollcall.harness.MemoryEtcd.TIMED_OUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests, one step at a time, that a {@link LeaderElection} never has two leaders. */
class ElectionRulesTest extends SimulatedEtcd {
    private static final String KEY = "/leader";

    private final List<Long> terms = new ArrayList<>();

    private LeaderElection candidate(String name) {
        return new LeaderElection(etcd, KEY, name, TTL);
    }

    private LeaderElection leader() {
        LeaderElection leader = candidate("first");
        leader.onChange(terms::add);
        leader.step();
        assertLeads(leader);
        return leader;
    }

    private boolean mayWrite(LeaderElection candidate) {
        return candidate.fence(etcd.transaction()).put("/data", "").commit().succeeded();
    }

    private void assertLeads(LeaderElection candidate) {
        candidate.requireLeader();
        assertThat(candidate.electedAt()).isEqualTo(etcd.get(KEY).orElseThrow().createRevision());
        assertThat(mayWrite(candidate)).isTrue();
    }

    private void assertFollows(LeaderElection candidate) {
        assertThat(candidate.isLeaseValid()).isFalse();
        assertThat(candidate.electedAt()).isZero();
        assertThat(mayWrite(candidate)).isFalse();
    }

    private void replaceKey() {
        server.delete(KEY);
        server.write(KEY, "another");
    }

    @Test
    void aLeaderThatRenewsKeepsItsTerm() {
        LeaderElection first = leader();
        LeaderElection second = candidate("second");
        for (int i = 0; i < 3; i++) {
            pass(15);
            assertThat(List.of(first.step(), second.step())).containsOnly(Duration.ofSeconds(1));
        }
        assertLeads(first);
        assertFollows(second);
        assertThat(second.leader()).startsWith("first since ").isEqualTo(first.leader());
        assertThat(terms).containsExactly(first.electedAt());
    }

    @Test
    void aPausedLeaderGivesUpBeforeAnotherIsElected() {
        LeaderElection first = leader();
        LeaderElection second = candidate("second");
        pass(21);
        assertThat(first.isLeaseValid()).isFalse();
        second.step();
        assertFollows(second);
        pass(9);
        second.step();
        assertLeads(second);
        assertFollows(first);
    }

    @Test
    void aLeaderSurvivesAShortOutageButNotALongOne() {
        LeaderElection first = leader();
        server.refuse("LeaseKeepAlive", TIMED_OUT);
        pass(19);
        assertThat(first.step()).isEqualTo(Duration.ofSeconds(1));
        assertLeads(first);
        pass(2);
        first.step();
        assertThat(terms).hasSize(2).endsWith(0L);
        assertThat(server.leases()).isEmpty();
    }

    @Test
    void aLeaderWhoseKeyWasReplacedNoticesAtItsNextStep() {
        LeaderElection first = leader();
        replaceKey();
        assertThat(mayWrite(first)).isFalse();
        first.step();
        assertFollows(first);
    }

    @ParameterizedTest
    @ValueSource(strings = {"replaced", "expired during the request"})
    void requireLeaderEndsATermThatIsOver(String cause) {
        LeaderElection first = leader();
        if (cause.equals("replaced")) {
            replaceKey();
        } else {
            server.afterNext("Range", () -> pass(21));
        }
        assertThatThrownBy(first::requireLeader).isInstanceOf(RollcallException.class);
        assertThat(terms).hasSize(2).endsWith(0L);
    }

    @Test
    void theLoserOfARaceDoesNotLeadAndFreesItsLease() {
        LeaderElection late = candidate("late");
        assertFollows(late);
        server.afterNext("Range", () -> server.write(KEY, "another"));
        late.step();
        assertFollows(late);
        late.step();
        assertThat(server.leases()).isEmpty();
    }

    @Test
    void aKeyWhoseResponseWasLostKeepsNobodyOut() {
        LeaderElection first = candidate("first");
        server.loseResponse("Txn");
        first.step();
        assertFollows(first);
        assertThat(server.content()).isEmpty();
    }

    @Test
    void anElectionThatTookTooLongIsNotATerm() {
        LeaderElection slow = candidate("slow");
        slow.onChange(terms::add);
        server.afterNext("Txn", () -> pass(21));
        slow.step();
        server.write(KEY, "another");
        slow.step();
        assertThat(terms).hasSize(2).endsWith(0L);
    }

    @Test
    void aLeaderThatStepsDownLetsTheOthersGoFirst() {
        LeaderElection first = leader();
        first.stepDown();
        assertFollows(first);
        assertThat(first.step()).isEqualTo(TTL.dividedBy(3));
        assertThat(server.content()).doesNotContainKey(KEY);
        first.step();
        assertLeads(first);
    }

    @Test
    void aLeaderThatResignsFreesTheKeyAndNeverLeadsAgain() {
        LeaderElection first = leader();
        first.resign();
        assertThat(terms).hasSize(2).endsWith(0L);
        assertThat(server.content()).doesNotContainKey(KEY);
        first.step();
        first.step();
        assertFollows(first);
    }

    @Test
    void anInterruptEndsTheTermAndIsKept() {
        LeaderElection first = candidate("first");
        first.onChange(term -> {
            terms.add(term);
            // The interrupt is cleared at the end of the term, so that the revocation is not interrupted.
            if (term > 0) {
                Thread.currentThread().interrupt();
            } else {
                assertThat(Thread.interrupted()).isTrue();
            }
        });
        try {
            first.run();
        } finally {
            Thread.interrupted();
        }
        assertThat(terms).hasSize(2).endsWith(0L);
        assertThat(server.content()).isEmpty();
    }
}
