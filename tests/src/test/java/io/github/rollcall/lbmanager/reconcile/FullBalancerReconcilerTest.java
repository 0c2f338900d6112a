package io.github.rollcall.lbmanager.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.etcd.PrefixWatcher;
import io.github.rollcall.lbmanager.ChangeRules;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.cordon.BalancerCordons;
import io.github.rollcall.lbmanager.keys.KeyIndex;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.process.ChangeHistory;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the members i-1 to i-4 of a target group with room for four are replaced, on simulated time. */
class FullBalancerReconcilerTest {
    private static final LoadBalancerId API = new LoadBalancerId(LoadBalancerId.Kind.ALB, "us-east-1", "api");
    private static final String OLD = "i-1 i-2 i-3 i-4";
    private static final String NEW = "i-5 i-6 i-7 i-8";

    private final MemoryRecords store = new MemoryRecords();
    private final KeyIndex keys = new KeyIndex("/p");
    private Duration elapsed = Duration.ZERO;
    private LoadBalancerState state = newState();
    private Duration switchTimeout;
    private String hold;
    private Optional<RollcallException> healthFailure = Optional.empty();
    private int healthReads;

    private final LoadBalancerReconcilerTest.InMemory aws = new LoadBalancerReconcilerTest.InMemory() {
        @Override
        public List<MemberHealth> health() {
            healthReads++;
            if (healthFailure.isPresent()) {
                throw healthFailure.get();
            }
            return super.health();
        }
    };

    @BeforeEach
    void fill() {
        aws.room = 4;
        aws.otherwise = MemberHealth.State.INITIAL;
        ids(OLD).forEach(id -> aws.members.add(new Member(id, null)));
        aws.inService.addAll(ids(OLD));
    }

    private LoadBalancerState newState() {
        return new LoadBalancerState(API, () -> Instant.EPOCH.plus(elapsed));
    }

    private static List<String> ids(String text) {
        return List.of(text.split(" "));
    }

    private void put(String memberClass, String ids) {
        for (String id : ids(ids)) {
            String key = API + "/" + memberClass + "/" + id;
            keys.apply(Map.of("/p/" + key, store.put(key)));
        }
    }

    /** Runs the steps that are due in this many seconds, and returns the registered members. AWS may accept any of the new ones first. */
    private String after(int seconds) {
        Duration end = elapsed.plusSeconds(seconds);
        Planner planner = new Planner(
                new ChangeRules(ChangeRules.Policy.SYNC, 0, "100%", switchTimeout, false), Optional.empty());
        LoadBalancerReconciler reconciler = new LoadBalancerReconciler(
                keys,
                (_, _) -> Optional.of(BalancerCordons.NONE),
                any -> Set.of(),
                planner,
                () -> hold,
                store,
                id -> aws,
                new ChangeHistory(),
                () -> elapsed.toNanos());
        for (int step = 0; step < 500; step++) {
            Optional<Duration> next =
                    Steps.next(reconciler, state).untilNextStep().map(elapsed::plus);
            if (next.isEmpty() || next.get().compareTo(end) > 0) {
                elapsed = end;
                return String.join(
                                " ",
                                aws.members.stream().map(Member::id).sorted().toList())
                        .replaceAll("i-[5-8]", "new");
            }
            elapsed = next.get();
        }
        throw new AssertionError("the steps do not end: " + aws.changes);
    }

    @Test
    void theLastOldMembersStayUntilANewOneIsInService() {
        put("multiple", NEW);

        assertThat(after(200)).isEqualTo("i-3 i-4 new new");
        assertThat(state.snapshot().isSettled()).as("--once waits").isFalse();
        assertThat(healthReads).isLessThan(40);

        aws.inService.addAll(ids(NEW));
        assertThat(after(0)).isEqualTo("new new new new");
        assertThat(state.snapshot().isSettled()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"i-1 i-2, i-1 i-2 new new", "i-1, i-1 new new new", "i-1 i-2 i-3, i-2 i-3 new new"})
    void unhealthyMembersLeaveFirst(String healthy, String expected) {
        aws.inService.retainAll(ids(healthy));
        put("multiple", NEW);

        assertThat(after(60)).isEqualTo(expected);
    }

    @Test
    void aMemberThatTurnsUnhealthyDuringTheWaitLeaves() {
        put("multiple", NEW);
        after(60);

        aws.inService.remove("i-4");

        assertThat(after(0)).isEqualTo("i-3 new new new");
    }

    @Test
    void theWaitForUnhealthyMembersEndsAfterFiveMinutes() {
        aws.otherwise = MemberHealth.State.OUT_OF_SERVICE;
        put("multiple", NEW);

        assertThat(after(299)).isEqualTo("i-3 i-4 new new");
        assertThat(after(16)).isEqualTo("new new new new");
    }

    @Test
    void theWaitGoesOnWhenAllNewMembersHaveFoundRoom() {
        put("multiple", "i-5 i-6");

        assertThat(after(60)).isEqualTo("i-3 i-4 new new");
    }

    @Test
    void placesThatAreFreedLateDoNotCostTheOtherOldMembers() {
        aws.room = 2;
        put("multiple", NEW);
        assertThat(after(60)).isEqualTo("i-3 i-4");

        aws.room = 4;
        assertThat(after(60)).isEqualTo("i-3 i-4 new new");
    }

    @Test
    void aNewLeaderWaitsToo() {
        aws.otherwise = MemberHealth.State.OUT_OF_SERVICE;
        put("multiple", NEW);
        after(60);

        state = newState();

        assertThat(after(299)).isEqualTo("i-3 i-4 new new");
        assertThat(after(16)).isEqualTo("new new new new");
    }

    @Test
    void aHealthyMemberThatStaysMakesTheWaitUnnecessary() {
        put("multiple", "i-1 i-5 i-6 i-7");

        assertThat(after(0)).isEqualTo("i-1 new new new");
    }

    @Test
    void anUnhealthyMemberThatStaysDoesNotKeepAllNewMembersOut() {
        aws.inService.remove("i-1");
        put("multiple", "i-1 i-5 i-6 i-7");
        assertThat(after(60)).isEqualTo("i-1 i-3 i-4 new");

        state = newState();
        assertThat(after(60)).as("after a change of the leader").isEqualTo("i-1 i-3 i-4 new");

        aws.inService.addAll(ids(NEW));
        assertThat(after(0)).isEqualTo("i-1 new new new");
    }

    @ParameterizedTest
    @ValueSource(ints = {ExitCode.REFUSED, ExitCode.TEMPORARY})
    void withoutHealthHalfOfTheMembersLeaveFirstAndNothingWaits(int exit) {
        healthFailure = Optional.of(new RollcallException(exit, "no health"));
        put("multiple", NEW);

        assertThat(after(0)).isEqualTo("new new new new");
        assertThat(aws.changes).filteredOn(change -> change.startsWith("-")).containsExactly("-i-1 i-2", "-i-3 i-4");
    }

    @Test
    void throttlingDoesNotEndTheWait() {
        put("multiple", NEW);
        after(60);

        healthFailure = Optional.of(new RollcallException(ExitCode.TEMPORARY, "throttled"));

        assertThat(after(600)).isEqualTo("i-3 i-4 new new");
        assertThat(state.snapshot().isSettled()).as("--once ends").isTrue();

        healthFailure = Optional.empty();
        aws.inService.addAll(ids(NEW));
        assertThat(after(16)).isEqualTo("new new new new");
    }

    @Test
    void deletingAllKeysEndsTheWait() {
        put("multiple", NEW);
        after(60);

        store.keys.keySet().forEach(key -> keys.apply(Map.of("/p/" + key, PrefixWatcher.DELETED)));
        store.keys.clear();

        assertThat(after(0)).isEmpty();
    }

    @Test
    void suspendedRemovalsOutlastTheWait() {
        put("multiple", NEW);
        after(60);

        hold = "etcd was restored";

        assertThat(after(600)).isEqualTo("i-3 i-4 new new");
        assertThat(state.snapshot().isSettled()).isTrue();
    }

    @Test
    void aSwitchOverTakesThePlaceOfAnUnhealthyMember() {
        switchTimeout = Duration.ofMinutes(1);
        aws.inService.retainAll(ids("i-1"));
        put("single", "i-5");

        assertThat(after(0)).isEqualTo("i-1 i-3 i-4 new");
    }

    @Test
    void withEnoughRoomTheHealthIsNotRead() {
        aws.room = 8;
        put("multiple", NEW);

        assertThat(after(0)).isEqualTo("new new new new");
        assertThat(healthReads).isZero();
    }

    @Test
    void theLastOldMembersOutlastStalledRegistrations() {
        put("multiple", NEW);

        assertThat(after(3600)).isEqualTo("i-3 i-4 new new");
        assertThat(state.snapshot().isSettled()).as("--once ends").isTrue();
        assertThat(state.snapshot().failure().map(RollcallException::exit)).contains(ExitCode.TEMPORARY);

        aws.inService.addAll(ids(NEW));
        assertThat(after(0)).isEqualTo("new new new new");
        assertThat(state.snapshot().failure()).isEmpty();
    }

    @Test
    void aLostPermissionNeitherEndsNorProlongsTheWait() {
        put("multiple", NEW);
        after(60);

        healthFailure = Optional.of(new RollcallException(ExitCode.REFUSED, "access denied"));

        assertThat(after(239)).isEqualTo("i-3 i-4 new new");
        assertThat(after(16)).isEqualTo("new new new new");
    }

    @Test
    void aSlowRegistrationIsNoFailure() {
        put("multiple", NEW);

        assertThat(after(590)).isEqualTo("i-3 i-4 new new");
        assertThat(state.snapshot().isSettled()).as("--once ends").isFalse();
    }

    @Test
    void aBriefFailureOfAwsDoesNotEndTheWait() {
        put("multiple", NEW);
        after(60);

        healthFailure = Optional.of(new RollcallException(ExitCode.UNAVAILABLE, "AWS is down"));

        assertThat(after(60)).isEqualTo("i-3 i-4 new new");
        assertThat(state.snapshot().isSettled()).as("--once ends").isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 400})
    void noRoomIsMadeWhileAwsFailsToReportTheHealth(int seconds) {
        aws.inService.remove("i-4");
        healthFailure = Optional.of(new RollcallException(ExitCode.UNAVAILABLE, "AWS is down"));
        put("multiple", NEW);

        assertThat(after(seconds)).isEqualTo(OLD);
        assertThat(state.snapshot().isSettled()).as("--once ends").isFalse();

        healthFailure = Optional.empty();
        assertThat(after(60)).isEqualTo("i-2 i-3 new new");

        aws.inService.addAll(ids(NEW));
        assertThat(after(16)).isEqualTo("new new new new");
        assertThat(state.snapshot().failure()).isEmpty();
    }
}
