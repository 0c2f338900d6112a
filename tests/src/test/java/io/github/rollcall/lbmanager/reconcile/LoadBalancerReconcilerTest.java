package io.github.rollcall.lbmanager.reconcile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.etcd.PrefixWatcher;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.ManualScheduler;
import io.github.rollcall.lbmanager.ChangePlan;
import io.github.rollcall.lbmanager.ChangeRules;
import io.github.rollcall.lbmanager.api.LoadBalancerApi;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.api.MemberSnapshot;
import io.github.rollcall.lbmanager.cordon.BalancerCordons;
import io.github.rollcall.lbmanager.keys.KeyIndex;
import io.github.rollcall.loadbalancer.LoadBalancer;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.loadbalancer.internal.TrafficRule;
import io.github.rollcall.process.ChangeHistory;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** Tests the steps for one load balancer, with etcd, AWS and the time in memory. */
class LoadBalancerReconcilerTest {
    private final String path = "/path";
    private final LoadBalancerId web = new LoadBalancerId(LoadBalancerId.Kind.ELB, "us-east-1", "web");
    private final MemoryRecords store = new MemoryRecords();
    private final KeyIndex keys = new KeyIndex(path);
    private final ManualScheduler time = new ManualScheduler();
    private final ChangeHistory history = new ChangeHistory();
    private final InMemory aws = new InMemory();
    private final InstantSource clock = clockOf(time);
    private final LoadBalancerState state = new LoadBalancerState(web, clock);
    private ChangeRules.Policy policy = ChangeRules.Policy.SYNC;
    private int minMembers;
    private Duration switchTimeout;
    private String restored;

    /** One load balancer that is there as long as {@code members} is not null. */
    static class InMemory implements LoadBalancerApi, LoadBalancer {
        /** The calls, without those of several members that one was refused for. */
        final List<String> changes = new ArrayList<>();

        final Map<String, String> refusals = new HashMap<>();
        final Set<String> inService = new HashSet<>();
        State otherwise = State.OUT_OF_SERVICE;
        Set<Member> members = new HashSet<>();
        int room = Integer.MAX_VALUE;
        Integer port;
        Runnable before = () -> {};
        /** Those that AWS shows, which may be old. */
        Supplier<Set<Member>> shown = () -> members;

        @Override
        public void members(Set<LoadBalancerId> ids, BiConsumer<LoadBalancerId, MemberSnapshot> each) {
            if (members != null) {
                ids.forEach(id -> each.accept(id, MemberSnapshot.of(Set.copyOf(shown.get()), port)));
            }
        }

        @Override
        public LoadBalancer one(LoadBalancerId id, Set<Member> ignored) {
            return this;
        }

        @Override
        public Member member(InstanceIdentity instance) {
            return new Member(instance.id(), null);
        }

        @Override
        public MemberHealth health(Member member) {
            return new MemberHealth(member, inService.contains(member.id()) ? State.IN_SERVICE : otherwise, "", "");
        }

        @Override
        public List<MemberHealth> health() {
            return members.stream().map(this::health).toList();
        }

        @Override
        public void register(List<Member> more) {
            before.run();
            Optional<String> refusal = more.stream()
                    .map(m -> refusals.get(m.id()))
                    .filter(Objects::nonNull)
                    .findFirst();
            if (refusal.isEmpty() || more.size() == 1) {
                changes.add("+" + names(more));
            }
            refusal.ifPresent(why -> refuse("InvalidInstance", why));
            if (members.size() + more.size() > room) {
                refuse("TooManyTargets", "no room");
            }
            members.addAll(more);
        }

        private static void refuse(String code, String why) {
            AwsErrorDetails details = AwsErrorDetails.builder().errorCode(code).build();
            AwsServiceException cause =
                    AwsServiceException.builder().awsErrorDetails(details).build();
            throw new RollcallException(ExitCode.TEMPORARY, why, cause);
        }

        @Override
        public void deregister(List<Member> some) {
            before.run();
            changes.add("-" + names(some));
            some.stream()
                    .map(m -> refusals.get(m.id()))
                    .filter(Objects::nonNull)
                    .forEach(why -> refuse("InvalidInstance", why));
            members.removeAll(some);
        }

        private String now() {
            return names(members);
        }
    }

    private static String names(Collection<Member> members) {
        return members.stream().map(Member::toString).sorted().collect(Collectors.joining(" "));
    }

    private void put(String memberClass, String... ids) {
        for (String id : ids) {
            String key = web + "/" + memberClass + "/" + id;
            keys.apply(Map.of(path + "/" + key, store.put(key)));
        }
    }

    private void delete(String... ids) {
        for (String id : ids) {
            for (String key : List.of(web + "/multiple/" + id, web + "/single/" + id)) {
                store.keys.remove(key);
                keys.apply(Map.of(path + "/" + key, PrefixWatcher.DELETED));
            }
        }
    }

    /** Returns a clock that follows the scheduler. */
    static InstantSource clockOf(ManualScheduler time) {
        long start = time.nanoTime();
        return () -> Instant.parse("2026-01-01T00:00:00Z").plusNanos(time.nanoTime() - start);
    }

    private void read() {
        state.readFinished(state.readStarted(), Observation.read(aws, web));
    }

    /** Runs steps as the loop does, until one is not due immediately, and returns the delay until that step. */
    private Optional<Duration> reconcile() {
        for (int i = 0; i < 20; i++) {
            Optional<Duration> again = Steps.next(reconciler(), state).untilNextStep();
            if (again.isEmpty() || !again.get().isZero()) {
                return again;
            }
        }
        throw new AssertionError("comes to no end: " + aws.changes);
    }

    private LoadBalancerReconciler reconciler() {
        Planner planner =
                new Planner(new ChangeRules(policy, minMembers, "100%", switchTimeout, false), Optional.empty());
        return new LoadBalancerReconciler(
                keys,
                (_, _) -> Optional.of(BalancerCordons.NONE),
                any -> Set.of(),
                planner,
                () -> restored,
                store,
                id -> aws,
                history,
                time::nanoTime);
    }

    /** A loop that has registered these. */
    private ReconcileLoop loop(String... ids) {
        ReconcileLoop loop =
                new ReconcileLoop(keys, reconciler(), id -> aws, history, 1, time, clock, new SeededBackoff());
        loop.resume(Map.of());
        put("multiple", ids);
        wake(loop);
        assertThat(aws.members).hasSize(ids.length);
        return loop;
    }

    private void wake(ReconcileLoop loop) {
        loop.keysChanged(Set.of(web));
        time.runAll();
    }

    private static LoadBalancerSnapshot state(ReconcileLoop loop) {
        return loop.snapshots().get(0);
    }

    private Duration delay() {
        return reconcile().orElseThrow();
    }

    /** It comes to its end with these members. */
    private void assertDone(String members) {
        assertThat(reconcile()).isEmpty();
        assertThat(aws.now()).isEqualTo(members);
    }

    // --- members

    @Test
    void theMembersBecomeThoseOfTheKeysAndNewOnesComeFirst() {
        aws.members.add(new Member("i-9", null));
        put("multiple", "i-1", "i-2");
        aws.before = () -> assertThat(store.managed()).as("remembered before").containsOnlyKeys(web);

        assertDone("i-1 i-2");
        assertDone("i-1 i-2");

        assertThat(aws.changes).containsExactly("+i-1 i-2", "-i-9");
        assertThat(state.snapshot().isSettled()).isTrue();
    }

    @Test
    void whereAMinimumHoldsNewMembersComeInAChangeOfTheirOwn() {
        minMembers = 1;
        aws.members.add(new Member("i-9", null));
        put("multiple", "i-1");

        assertDone("i-1");

        assertThat(aws.changes).containsExactly("+i-1", "-i-9");
    }

    // --- class single

    @Test
    void theNewMemberOfClassSingleIsWaitedForEverMoreRarely() {
        switchTimeout = Duration.ofSeconds(2);
        put("single", "i-1");
        reconcile();
        aws.inService.add("i-1");
        put("single", "i-2");

        String log = InProcess.logOf(() -> {
            Duration first = delay();
            assertThat(aws.now()).isEqualTo("i-1 i-2");
            time.pass(first);
            assertThat(delay()).isGreaterThan(first);
            time.pass(Duration.ofSeconds(2));
            assertThat(state.snapshot().isSettled())
                    .as("it is late, and not reported")
                    .isFalse();
            reconcile();
            assertThat(state.snapshot().isSettled()).as("it is late").isTrue();
            assertThat(state.snapshot().problem().orElseThrow().exit()).isEqualTo(ExitCode.TEMPORARY);
            aws.inService.add("i-2");
            assertDone("i-2");
        });

        assertThat(log)
                .containsOnlyOnce("i-2 is not in service after 2s (--switch-timeout): the old member stays registered")
                .contains("recovered");
    }

    @Test
    void whereNoMemberGetsTrafficTheNewOneIsNotWaitedFor() {
        switchTimeout = Duration.ofSeconds(2);
        aws.otherwise = State.UNUSED;
        put("single", "i-1");
        reconcile();
        put("single", "i-2");
        assertDone("i-2");

        aws.inService.add("i-2");
        put("single", "i-3");
        assertThat(reconcile()).as("one does").isPresent();
    }

    @Test
    void theKeysThatDoNotCountAreDeletedOnceTheMemberIsIn() {
        put("single", "i-1", "i-2");
        aws.before = () -> assertThat(store.keys).hasSize(2);

        assertDone("i-2");

        assertThat(store.keys).containsOnlyKeys(web + "/single/i-2");
    }

    @Test
    void aKeyThatWasPutAgainMeanwhileIsNotDeleted() {
        put("single", "i-1", "i-2");
        store.put(web + "/single/i-1");

        assertDone("i-2");

        assertThat(store.keys).hasSize(2);
    }

    // --- what AWS refuses

    private Map<String, String> reasons() {
        return state.snapshot().refusals().reasons().entrySet().stream()
                .collect(
                        Collectors.toMap(e -> e.getKey().id(), e -> e.getValue().getMessage()));
    }

    @Test
    void aRefusalIsLoggedOnceUntilItsReasonChanges() {
        put("multiple", "i-1", "i-2");
        aws.refusals.put("i-2", "not accepted by AWS: kein Gerät 'größe'");

        String log = InProcess.logOf(() -> {
            for (int i = 0; i < 5; i++) {
                time.pass(delay());
                assertThat(reasons()).isEqualTo(aws.refusals);
            }
            aws.refusals.put("i-2", "not accepted by AWS: in another VPC");
            reconcile();
            assertThat(reasons()).isEqualTo(aws.refusals);
        });

        assertThat(log.lines().filter(line -> line.contains("error")))
                .containsExactly(
                        "elb/us-east-1/web: error: not accepted by AWS: kein Gerät 'größe'; retrying member=i-2",
                        "elb/us-east-1/web: error: not accepted by AWS: in another VPC; retrying member=i-2");
        assertThat(history.newestFirst()).as("on the page too").hasSize(3);
        assertThat(aws.now()).isEqualTo("i-1");
    }

    @Test
    void aRefusedMemberIsTriedAtOnceWhenItsKeyIsPutAgain() {
        put("multiple", "i-1");
        aws.refusals.put("i-1", "not accepted by AWS");
        reconcile();
        assertThat(reconcile()).isPresent();
        assertThat(aws.changes).hasSize(1);

        aws.refusals.clear();
        put("multiple", "i-1");

        assertDone("i-1");
        assertThat(reasons()).isEmpty();
    }

    @Test
    void refusalsAreRetriedEverMoreRarelyUpToFiveMinutes() {
        put("multiple", "i-1");
        aws.refusals.put("i-1", "not accepted by AWS: terminated");

        List<Duration> delays = IntStream.range(0, 40)
                .mapToObj(i -> {
                    Duration delay = delay();
                    time.pass(delay);
                    return delay;
                })
                .toList();

        assertThat(delays.get(0)).isLessThanOrEqualTo(Duration.ofSeconds(1));
        assertThat(delays).allMatch(delay -> delay.compareTo(Duration.ofMinutes(5)) <= 0);
        assertThat(delays).anyMatch(delay -> delay.compareTo(Duration.ofMinutes(1)) > 0);

        put("multiple", "i-2");
        aws.refusals.put("i-2", "not accepted by AWS: pending");
        assertThat(delay()).as("of a new one").isLessThanOrEqualTo(Duration.ofSeconds(1));
    }

    @Test
    void itIsShownWhenARefusedMemberIsTriedAgain() {
        ReconcileLoop loop = loop("i-1");
        aws.refusals.put("i-2", "not accepted by AWS: pending");
        put("multiple", "i-2");
        wake(loop);
        assertThat(state(loop).retryAt()).isPresent();

        aws.refusals.clear();
        time.pass(Duration.ofMinutes(1));
        assertThat(aws.now()).isEqualTo("i-1 i-2");
        assertThat(state(loop).retryAt()).isEmpty();
    }

    @Test
    void whoIsAnnouncedAgainWhileOthersAreRegisteredDoesNotLeave() {
        put("multiple", "i-1");
        reconcile();
        delete("i-1");
        put("multiple", "i-2");
        aws.before = () -> put("multiple", "i-1");

        assertDone("i-1 i-2");

        assertThat(aws.changes).containsExactly("+i-1", "+i-2");
    }

    @Test
    void whoIsAnnouncedAgainWhileOthersAreRefusedDoesNotLeave() {
        put("multiple", "i-1", "i-2", "i-3");
        reconcile();
        delete("i-1");
        put("multiple", "i-4");
        aws.refusals.put("i-4", "not accepted by AWS: pending");
        aws.before = () -> {
            aws.before = () -> {};
            put("multiple", "i-1");
        };

        reconcile();

        assertThat(aws.changes).containsExactly("+i-1 i-2 i-3", "+i-4", "+i-4");
    }

    @Test
    void aPutOfOtherMembersDelaysNoRetry() {
        put("multiple", "i-1");
        aws.refusals.put("i-1", "not accepted by AWS: pending");
        Duration first = delay();

        for (int i = 0; i < 20; i++) {
            put("multiple", "i-2");
            assertThat(delay()).isEqualTo(first);
        }
        assertThat(aws.changes).as("each is a chance").hasSize(22);
    }

    @Test
    void oldMembersStayUntilAwsTakesTheirSuccessors() {
        replaceThreeOfFourByOnesThatAreRefused();

        time.pass(Duration.ofMinutes(2));
        reconcile();
        assertThat(aws.now()).isEqualTo("i-1 i-2 i-3 i-4");

        aws.refusals.clear();
        time.pass(Duration.ofMinutes(5));
        assertDone("i-4 i-5 i-6 i-7");
    }

    @Test
    void oldMembersDoNotStayForOnesThatAreRefusedForLong() {
        replaceThreeOfFourByOnesThatAreRefused();

        long start = time.nanoTime();
        for (Duration delay = delay(); !aws.now().equals("i-4"); delay = delay()) {
            assertThat(aws.changes).hasSizeLessThan(200);
            time.pass(delay);
            aws.refusals.replaceAll((id, why) -> why + ", once more");
        }

        assertThat(Duration.ofNanos(time.nanoTime() - start)).isBetween(Duration.ofMinutes(3), Duration.ofSeconds(271));
    }

    private void replaceThreeOfFourByOnesThatAreRefused() {
        put("multiple", "i-1", "i-2", "i-3", "i-4");
        reconcile();
        for (String id : List.of("i-5", "i-6", "i-7")) {
            aws.refusals.put(id, "not accepted by AWS: pending");
            put("multiple", id);
        }
        delete("i-1", "i-2", "i-3");

        String log = InProcess.logOf(this::reconcile);

        assertThat(aws.now()).isEqualTo("i-1 i-2 i-3 i-4");
        assertThat(log).contains("held back: AWS refuses new members, and too few would be left");
    }

    @Test
    void aHostLeavesAtOnceAlthoughAnotherOneIsRefused() {
        put("multiple", "i-1", "i-2", "i-3");
        aws.refusals.put("i-3", "not accepted by AWS: terminated");
        reconcile();

        delete("i-2");
        reconcile();
        assertThat(aws.now()).isEqualTo("i-1");
        assertThat(aws.changes).as("no lack of room").containsOnlyOnce("+i-3");

        delete("i-3");
        assertDone("i-1");
        assertThat(state.snapshot().problem())
                .as("without a key it is forgotten")
                .isEmpty();
        assertThat(reasons()).isEmpty();
    }

    @Test
    void whereThereIsNoRoomOldOnesGoFirst() {
        put("multiple", "i-1", "i-2");
        reconcile();
        aws.room = 2;
        put("multiple", "i-3", "i-4");
        delete("i-1", "i-2");

        assertDone("i-3 i-4");
    }

    @Test
    void aGuardKeepsOldMembersAlsoIfThereIsNoRoom() {
        minMembers = 1;
        put("multiple", "i-1", "i-2");
        reconcile();
        aws.room = 2;
        put("multiple", "i-3", "i-4");
        delete("i-1", "i-2");

        reconcile();

        assertThat(aws.now()).isEqualTo("i-1 i-2");
        assertThat(state.snapshot().plan().holdReason()).contains("--min-members");
    }

    @Test
    void aSwitchOverWithoutRoomFreesOnlyOnePlace() {
        switchTimeout = Duration.ofMinutes(1);
        put("multiple", "i-1", "i-2", "i-3");
        reconcile();
        aws.room = 3;
        put("single", "i-4");

        assertThat(reconcile()).isPresent();
        assertThat(aws.now()).isEqualTo("i-2 i-3 i-4");

        aws.inService.add("i-4");
        assertDone("i-4");
    }

    @Test
    void aResyncWithoutDifferencesQueuesNothing() {
        ReconcileLoop loop = loop("i-1");
        Instant before = state(loop).lastSuccess();
        time.pass(Duration.ofMinutes(1));

        loop.resync();
        time.runOne();

        assertThat(time.waiting()).isZero();
        assertThat(state(loop).lastSuccess()).isAfter(before);

        aws.members.clear();
        loop.resync();
        time.runAll();
        assertThat(aws.now()).isEqualTo("i-1");
    }

    @Test
    void whoFindsNoRoomAfterADepartureEitherIsLoggedOnce() {
        put("multiple", "i-1", "i-2");
        reconcile();
        aws.room = 2;
        put("multiple", "i-3", "i-4");
        delete("i-1");

        String log = InProcess.logOf(this::reconcile);

        assertThat(aws.members).hasSize(2);
        assertThat(log.lines().filter(line -> line.contains("no room"))).hasSize(2);
    }

    @Test
    void aMemberOfAnotherClientIsNoSuccessorOfARefusedOne() {
        policy = ChangeRules.Policy.OWNED;
        put("multiple", "i-1");
        reconcile();
        aws.members.add(new Member("i-9", null));
        read();
        replaceByOneThatIsRefused();

        assertThat(aws.now()).isEqualTo("i-1 i-9");
    }

    @Test
    void aRefusedMemberDoesNotCountForTheMinimum() {
        minMembers = 2;
        put("multiple", "i-1", "i-9");
        reconcile();
        replaceByOneThatIsRefused();

        assertThat(aws.now()).isEqualTo("i-1 i-9");
        assertThat(state.snapshot().plan().holdReason()).contains("--min-members");
    }

    private void replaceByOneThatIsRefused() {
        aws.refusals.put("i-2", "not accepted by AWS: terminated");
        put("multiple", "i-2");
        delete("i-1");
        reconcile();
        time.pass(Duration.ofMinutes(5));
        reconcile();
    }

    @Test
    void whatIsHeldBackForARefusedMemberIsLoggedOnce() {
        put("single", "i-1");
        reconcile();
        aws.refusals.put("i-2", "not accepted by AWS: terminated");
        put("single", "i-2");

        String log = InProcess.logOf(() -> {
            for (int i = 0; i < 40; i++) {
                time.pass(delay());
            }
        });

        assertThat(log).containsOnlyOnce("held back: ");
        assertThat(aws.now()).isEqualTo("i-1");
    }

    // --- emptying, letting go

    @Test
    void withoutKeysItIsEmptiedAndForgotten() {
        put("multiple", "i-1");
        reconcile();
        delete("i-1");

        assertDone("");

        assertThat(state.snapshot().isManaged()).isFalse();
        assertThat(store.managed()).isEmpty();
    }

    @Test
    void whoWasAddedByHandGoesWithTheLastKeyAlsoDuringAChange() {
        ReconcileLoop loop = loop("i-1", "i-2");
        aws.members.add(new Member("i-9", null));
        aws.before = () -> {
            delete("i-2");
            loop.keysChanged(Set.of(web));
        };
        delete("i-1");
        wake(loop);

        assertThat(aws.now()).isEmpty();
        time.pass(TrafficRule.VISIBLE_WITHIN);
        assertThat(store.managed()).isEmpty();
    }

    @Test
    void whoWasAddedByHandGoesWithTheLastKeyAlsoDuringAResync() {
        ReconcileLoop loop = loop("i-1");
        aws.shown = () -> {
            aws.shown = () -> aws.members;
            Set<Member> read = Set.copyOf(aws.members);
            aws.members.add(new Member("i-9", null));
            delete("i-1");
            loop.keysChanged(Set.of(web));
            return read;
        };
        loop.resync();
        time.runAll();

        assertThat(aws.now()).isEmpty();
        time.pass(TrafficRule.VISIBLE_WITHIN);
        assertThat(store.managed()).isEmpty();
    }

    @Test
    void theLastMemberLeavesAlsoWhereAwsCannotBeRead() {
        ReconcileLoop loop = loop("i-1");
        aws.shown = () -> {
            throw new RollcallException(ExitCode.TEMPORARY, "throttled");
        };
        delete("i-1");
        wake(loop);

        assertThat(aws.now()).isEmpty();
        assertThat(store.managed()).as("another may have been added").isNotEmpty();
    }

    @Test
    void theOnlyMemberThatComesBackAtOnceIsRegisteredAgain() {
        ReconcileLoop loop = loop("i-1");
        Set<Member> old = Set.copyOf(aws.members);
        aws.shown = () -> old;
        delete("i-1");
        wake(loop);

        loop.resync();
        time.runAll();
        put("multiple", "i-1");
        wake(loop);
        assertThat(aws.now()).isEqualTo("i-1");

        aws.shown = () -> aws.members;
        delete("i-1");
        wake(loop);
        time.pass(TrafficRule.VISIBLE_WITHIN);
        assertThat(store.managed()).isEmpty();
        time.pass(Duration.ofSeconds(9));
        loop.forgetReleased();
        assertThat(loop.snapshots()).hasSize(1);
        time.pass(Duration.ofSeconds(2));
        loop.forgetReleased();
        assertThat(loop.snapshots()).as("forgotten").isEmpty();
    }

    @Test
    void theOnlyMemberThatComesBackWhileAwsIsReadIsRegisteredAgain() {
        ReconcileLoop loop = loop("i-1");
        Set<Member> old = Set.copyOf(aws.members);
        aws.shown = () -> {
            put("multiple", "i-1");
            return old;
        };
        delete("i-1");
        wake(loop);

        assertThat(aws.now()).isEqualTo("i-1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"SYNC", "OWNED"})
    void aNewLeaderRemovesAMemberThatAwsListsLate(ChangeRules.Policy chosen) {
        policy = chosen;
        ReconcileLoop previous = loop("i-1");
        previous.pause();
        aws.shown = Set::of;
        delete("i-1");

        ReconcileLoop next =
                new ReconcileLoop(keys, reconciler(), id -> aws, history, 1, time, clock, new SeededBackoff());
        next.resume(store.managed());
        time.pass(Duration.ofSeconds(4));
        assertThat(next.whenSettled()).as("--once waits too").isNotDone();
        aws.shown = () -> aws.members;
        time.pass(TrafficRule.VISIBLE_WITHIN);

        assertThat(aws.now()).isEmpty();
        assertThat(store.managed()).isEmpty();
        assertThat(next.whenSettled()).isDone();
    }

    @Test
    void aKeyThatTheWatchHasNotReportedProtectsItsMember() {
        put("multiple", "i-1", "i-2", "i-3");
        reconcile();
        delete("i-1", "i-2");
        store.put(web + "/multiple/i-1");

        assertThat(reconcile()).isPresent();

        assertThat(aws.now()).isEqualTo("i-1 i-3");
    }

    @Test
    void oneWhoseStateWasDeletedFromEtcdIsNotEmptied() {
        put("multiple", "i-1");
        reconcile();
        store.removeManaged(web);
        delete("i-1");

        assertDone("i-1");
        assertThat(state.snapshot().isManaged()).isFalse();
    }

    @Test
    void oneThatAwsDoesNotHaveIsForgottenWithItsLastKey() {
        put("multiple", "i-1");
        reconcile();
        aws.members = null;
        read();
        assertThatThrownBy(this::reconcile).hasMessageStartingWith(web + " does not exist in AWS");

        delete("i-1");

        assertThat(reconcile()).isEmpty();
        assertThat(store.managed()).isEmpty();
    }

    @Test
    void whatCannotBeReadIsNotForgottenWithItsLastKey() {
        put("multiple", "i-1");
        reconcile();
        delete("i-1");
        RollcallException rejected = new RollcallException(ExitCode.CONFIG, "rejected by AWS", new IOException());
        state.readFinished(state.readStarted(), new Observation.Failed(rejected));

        assertThatThrownBy(this::reconcile).isSameAs(rejected);
        assertThat(store.managed()).isNotEmpty();
    }

    // --- policies, guards

    @Test
    void whatIsOwnedIsRememberedBeforeItIsRegistered() {
        policy = ChangeRules.Policy.OWNED;
        aws.members.add(new Member("i-1", null));
        put("multiple", "i-1", "i-2");
        aws.before = () -> assertThat(store.managed())
                .isEqualTo(Map.of(web, ManagedRecord.EMPTY.withOwned(Set.of(new Member("i-2", null)))));

        reconcile();
        delete("i-1", "i-2");
        assertDone("i-1");

        assertThat(aws.changes).containsExactly("+i-2", "-i-2");
    }

    @Test
    void whoWasRefusedAndThenAddedByAnotherClientIsNotOwned() {
        policy = ChangeRules.Policy.OWNED;
        aws.refusals.put("i-1", "not accepted by AWS: pending");
        put("multiple", "i-1");
        reconcile();
        aws.members.add(new Member("i-1", null));
        read();
        delete("i-1");

        assertDone("i-1");
    }

    @Test
    void whileAGuardHoldsMembersTheirKeysStayForAMistakeToBeTakenBack() {
        minMembers = 2;
        put("multiple", "i-1", "i-2");
        reconcile();
        put("single", "i-3");

        assertDone("i-1 i-2 i-3");
        assertThat(store.keys).hasSize(3);

        delete("i-3");
        assertDone("i-1 i-2");
    }

    @Test
    void afterARestoreNothingIsRemovedAndNoKeyDeleted() {
        put("single", "i-1");
        reconcile();
        restored = "etcd is another one";
        put("single", "i-2");

        String log = InProcess.logOf(() -> {
            assertDone("i-1 i-2");
            assertDone("i-1 i-2");
        });

        assertThat(store.keys).hasSize(2);
        assertThat(log).containsOnlyOnce("held back: etcd is another one members=i-1");

        restored = null;
        assertDone("i-2");
        assertThat(store.keys).hasSize(1);
    }

    // --- lost responses

    /** Lets the next request time out after AWS has applied this change. */
    private void loseResponse(Runnable applied) {
        aws.before = () -> {
            aws.before = () -> {};
            applied.run();
            throw new RollcallException(ExitCode.TEMPORARY, "timed out");
        };
    }

    @Test
    void aRegistrationThatTimedOutIsUndoneAlthoughAwsListsItLate() {
        ReconcileLoop loop = new ReconcileLoop(
                keys, reconciler(), id -> aws, history, 1, time, clock, (backoff, failures) -> Duration.ofSeconds(1));
        loop.resume(Map.of());
        aws.shown = Set::of;
        loseResponse(() -> aws.members.add(new Member("i-1", null)));
        put("multiple", "i-1");
        wake(loop);
        assertThat(state(loop).failures()).isOne();
        assertThat(state(loop).retryAt()).isPresent();
        assertThat(history.newestFirst()).hasSize(1);
        delete("i-1");
        wake(loop);

        time.pass(Duration.ofSeconds(5));
        aws.shown = () -> aws.members;
        time.pass(Duration.ofMinutes(1));

        assertThat(aws.now()).isEmpty();
        assertThat(store.managed()).isEmpty();
    }

    @Test
    void aChangeThatTimedOutIsNotRepeatedIfAwsHasAppliedIt() {
        ReconcileLoop loop = loop("i-1");
        loseResponse(() -> aws.members.add(new Member("i-2", null)));
        put("multiple", "i-2");
        wake(loop);
        assertThat(state(loop).problem()).isPresent();

        time.pass(Duration.ofMinutes(1));

        assertThat(aws.changes).containsExactly("+i-1");
        assertThat(state(loop).problem()).isEmpty();
    }

    @Test
    void aRecordWhoseCreationTimedOutIsDeletedWithTheLastKey() {
        aws.members.add(new Member("i-9", null));
        put("multiple", "i-1");
        store.lostResponses = 1;
        assertThatThrownBy(this::reconcile).hasMessageContaining("timed out");
        delete("i-1");

        assertDone("i-9");

        assertThat(store.managed()).isEmpty();
    }

    @Test
    void aRecordWhoseDeletionTimedOutIsWrittenForTheNextKey() {
        put("multiple", "i-1");
        reconcile();
        delete("i-1");
        store.lostResponses = 1;
        assertThatThrownBy(this::reconcile).hasMessageContaining("timed out");
        put("multiple", "i-2");

        assertDone("i-2");

        assertThat(store.managed()).containsOnlyKeys(web);
    }

    @Test
    void aChangeOfTheRecordThatTimedOutIsNotUndone() {
        policy = ChangeRules.Policy.KEEP_EXISTING;
        aws.members.add(new Member("i-9", null));
        put("multiple", "i-1");
        assertDone("i-1 i-9");
        put("multiple", "i-9");
        store.lostResponses = 1;
        assertThatThrownBy(this::reconcile).hasMessageContaining("timed out");
        delete("i-9");

        assertDone("i-1");
    }

    @Test
    void aRefusedDeregistrationFailsAndTheOtherMembersLeave() {
        put("multiple", "i-1", "i-2", "i-3");
        reconcile();
        aws.refusals.put("i-2", "not accepted by AWS: i-2");
        delete("i-1", "i-2");

        assertThatThrownBy(this::reconcile).hasMessageContaining("i-2");

        assertThat(aws.now()).isEqualTo("i-2 i-3");
    }

    @Test
    void aNewLeaderDisownsAMemberAsSoonAsItHasRemovedIt() {
        policy = ChangeRules.Policy.OWNED;
        loop("i-1", "i-2").pause();
        delete("i-1");
        ReconcileLoop next =
                new ReconcileLoop(keys, reconciler(), id -> aws, history, 1, time, clock, new SeededBackoff());

        next.resume(store.managed());
        time.runAll();

        assertThat(store.managed())
                .isEqualTo(Map.of(web, ManagedRecord.EMPTY.withOwned(Set.of(new Member("i-2", null)))));
    }

    // --- ports and quotas

    @Test
    void aKeyWithoutAPortMeansTheDefaultPort() {
        LoadBalancerId api = new LoadBalancerId(LoadBalancerId.Kind.ALB, "us-east-1", "api");
        aws.port = 80;
        aws.members.addAll(Set.of(new Member("i-1", 80), new Member("i-2", 81), new Member("i-2", 80)));
        for (String key : List.of(api + "/multiple/i-1", api + "/multiple/i-2:81")) {
            keys.apply(Map.of(path + "/" + key, store.put(key)));
        }
        ReconcileLoop loop =
                new ReconcileLoop(keys, reconciler(), id -> aws, history, 1, time, clock, new SeededBackoff());
        loop.resume(Map.of());

        loop.keysChanged(Set.of(api));
        time.runAll();

        assertThat(aws.changes).containsExactly("-i-2:80");
    }

    @ParameterizedTest
    @CsvSource({"4, -i-1 i-2", "8, -i-1 i-2 i-3 i-4"})
    void withoutRoomHalfOfTheOldMembersKeepServing(int room, String firstRemoval) {
        put("multiple", "i-1", "i-2", "i-3", "i-4");
        reconcile();
        aws.room = room;
        put("multiple", "i-5", "i-6", "i-7", "i-8");
        delete("i-1", "i-2", "i-3", "i-4");

        assertDone("i-5 i-6 i-7 i-8");

        assertThat(aws.changes).filteredOn(change -> change.startsWith("-")).startsWith(firstRemoval);
    }

    @Test
    void aSwitchOverWithoutRoomKeepsTheOnlyMember() {
        switchTimeout = Duration.ofMinutes(1);
        put("single", "i-1");
        reconcile();
        aws.room = 1;
        put("single", "i-2");

        assertThat(reconcile()).isPresent();

        assertThat(aws.now()).isEqualTo("i-1");
    }

    @Test
    void eachSuccessorGetsTheWholeSwitchTimeout() {
        switchTimeout = Duration.ofMinutes(1);
        put("single", "i-1");
        reconcile();
        put("single", "i-2");
        reconcile();
        time.pass(Duration.ofSeconds(59));
        put("single", "i-3");
        reconcile();

        time.pass(Duration.ofSeconds(59));
        reconcile();

        assertThat(state.snapshot().problem()).isEmpty();
        assertThat(state.snapshot().plan().deregister()).hasSize(2);
    }

    // --- waits for the loop

    @Test
    void theLoopIsSettledOnceItsLastStepHasRun() {
        ReconcileLoop loop = loop("i-1");
        delete("i-1");
        put("multiple", "i-2");
        loop.keysChanged(Set.of(web));
        CompletableFuture<Void> changed = loop.whenSettled();
        assertThat(changed).isNotDone();
        time.runAll();
        assertThat(changed).isDone();
        assertThat(history.newestFirst()).hasSize(3);

        loop.resync();
        CompletableFuture<Void> read = loop.whenSettled();
        time.runAll();
        assertThat(read).isDone();
        assertThat(loop.stop()).isDone();
    }

    @Test
    void aResyncNoticesADeletedLoadBalancer() {
        ReconcileLoop loop = loop("i-1");
        aws.members = null;

        loop.resync();
        time.runAll();

        assertThat(state(loop).problem().orElseThrow()).hasMessageContaining("does not exist");
    }

    private Set<Member> deletedKeys() {
        return keys.read(web).deleted().members();
    }

    @Test
    void aDeletedKeyIsRememberedOnlyWhileItsMemberIsRegisteredWithoutAKey() {
        minMembers = 3;
        put("multiple", "i-1", "i-2", "i-3");
        assertDone("i-1 i-2 i-3");

        delete("i-1", "i-2", "i-9");
        put("multiple", "i-2");
        assertThat(names(deletedKeys())).isEqualTo("i-1 i-9");

        reconcile();
        assertThat(names(deletedKeys())).isEqualTo("i-1");

        put("multiple", "i-1");
        assertThat(keys.deletions().balancers()).isEmpty();
    }

    @Test
    void aStandbyForgetsADeletedKeyAfterOneToTwoHours() {
        ReconcileLoop standby =
                new ReconcileLoop(keys, reconciler(), _ -> aws, history, 1, time, clock, new SeededBackoff());
        put("multiple", "i-1", "i-2");
        delete("i-1");
        wake(standby);

        for (int minutes = 1; minutes <= 125; minutes++) {
            time.pass(Duration.ofMinutes(1));
            standby.resync();
            if (minutes == 61) {
                assertThat(names(deletedKeys())).isEqualTo("i-1");
            }
        }

        assertThat(deletedKeys()).isEmpty();
    }

    @Test
    void theLeaderForgetsADeletedKeyOfALoadBalancerThatItDoesNotManage() {
        ReconcileLoop loop =
                new ReconcileLoop(keys, reconciler(), _ -> aws, history, 1, time, clock, new SeededBackoff());
        loop.resume(Map.of());
        delete("i-1");
        assertThat(keys.deletions().balancers()).containsExactly(web);

        loop.resync();

        assertThat(keys.deletions().balancers()).isEmpty();
    }

    @Test
    void aPreviewNamesTheMembersThatWaitForANewOne() {
        switchTimeout = Duration.ofMinutes(10);
        aws.inService.add("i-1");
        put("multiple", "i-1");
        reconcile();
        put("multiple", "i-2");
        delete("i-1");
        Planner planner = new Planner(new ChangeRules(policy, 0, "100%", switchTimeout, false), Optional.empty());
        Function<Supplier<Collection<MemberHealth>>, String> waiting = health -> {
            ChangePlan plan = planner.preview(state.snapshot(), keys.members(web), null);
            assertThat(names(plan.deregister())).isEqualTo("i-1");
            return names(planner.waiting(state.snapshot(), keys.members(web), plan, health, clock.instant()));
        };
        assertThat(waiting.apply(aws::health)).as("before the registration").isEmpty();

        reconcile();

        assertThat(waiting.apply(aws::health)).isEqualTo("i-1");
        assertThat(waiting.apply(List::of)).as("without the health").isEmpty();
    }
}
