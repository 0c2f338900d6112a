package io.github.rollcall.lbmanager.reconcile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.lbmanager.ChangeRules;
import io.github.rollcall.lbmanager.api.Capacity;
import io.github.rollcall.lbmanager.api.DnsApi;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.cordon.BalancerCordons;
import io.github.rollcall.lbmanager.keys.KeyIndex;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.membership.internal.DnsChangeLog.Kind;
import io.github.rollcall.process.ChangeHistory;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** Tests the steps that only domain names have: full record sets, TTLs, and the wait for the name servers. */
class DnsReconcilerTest {
    private static final LoadBalancerId NAME =
            new LoadBalancerId(LoadBalancerId.Kind.ROUTE53, "us-east-1", "Z1/www.example.com");

    private final MemoryRecords store = new MemoryRecords();
    private final KeyIndex keys = new KeyIndex("/p");
    private final Zone zone = new Zone();
    private Duration elapsed = Duration.ZERO;
    private final LoadBalancerState state = new LoadBalancerState(NAME, () -> Instant.EPOCH.plus(elapsed));
    private ChangeRules.Policy policy = ChangeRules.Policy.SYNC;
    private int minMembers;
    private String hold;
    private Duration switchTimeout;
    private Optional<Duration> requiredTtl = Optional.empty();

    /** One domain name. Each change is recorded as the number of added and removed addresses. */
    private final class Zone extends LoadBalancerReconcilerTest.InMemory implements DnsApi {
        Duration ttl = DEFAULT_TTL;
        boolean isInSync;
        boolean mayReadChanges = true;
        Runnable beforeChange = () -> {};

        Zone() {
            otherwise = MemberHealth.State.IN_SERVICE;
        }

        @Override
        public Result replace(LoadBalancerId name, Set<Member> add, Set<Member> remove, BooleanSupplier isWanted) {
            beforeChange.run();
            if (!isWanted.getAsBoolean()) {
                return new Result.Outdated();
            }
            members.removeAll(remove);
            members.addAll(add);
            changes.add("+" + add.size() + " -" + remove.size());
            return new Result.Applied(Optional.of("C" + changes.size()));
        }

        @Override
        public void updateTtl(LoadBalancerId name) {
            changes.add("TTL");
            ttl = requiredTtl.orElseThrow();
        }

        @Override
        public Set<Duration> ttls(LoadBalancerId name) {
            return members.isEmpty() ? Set.of() : Set.of(ttl);
        }

        @Override
        public boolean isInSync(String changeId) {
            if (!mayReadChanges) {
                return AwsErrors.translate(() -> {
                    throw AwsServiceException.builder()
                            .statusCode(403)
                            .awsErrorDetails(AwsErrorDetails.builder()
                                    .errorCode("AccessDenied")
                                    .errorMessage("GetChange")
                                    .build())
                            .build();
                });
            }
            return isInSync;
        }
    }

    /** Returns consecutive addresses. The format has two numbers. */
    private static List<String> addresses(String format, int from, int count) {
        return IntStream.range(from, from + count)
                .mapToObj(i -> format.formatted(1 + i / 200, 1 + i % 200))
                .toList();
    }

    private static List<String> ipv4(int from, int count) {
        return addresses("10.0.%d.%d", from, count);
    }

    private void listed(List<String> addresses) {
        addresses.forEach(address -> zone.members.add(new Member(address, null)));
    }

    private void put(String memberClass, List<String> addresses) {
        addresses.forEach(address -> put(NAME + "/" + memberClass + "/" + address));
    }

    private void put(String key) {
        keys.apply(Map.of("/p/" + key, store.put(key)));
    }

    /** Runs the steps that are due immediately, and returns the delay until the next one. */
    private Optional<Duration> reconcile() {
        Planner planner = new Planner(new ChangeRules(policy, minMembers, "100%", switchTimeout, false), requiredTtl);
        LoadBalancerReconciler reconciler = new LoadBalancerReconciler(
                keys,
                (_, _) -> Optional.of(BalancerCordons.NONE),
                any -> Set.of(),
                planner,
                () -> hold,
                store,
                id -> zone,
                new ChangeHistory(),
                () -> elapsed.toNanos());
        for (int i = 0; i < 20; i++) {
            Optional<Duration> delay = reconciler.reconcile(state).untilNextStep();
            if (!delay.equals(Optional.of(Duration.ZERO))) {
                return delay;
            }
        }
        throw new AssertionError("the steps do not end: " + zone.changes);
    }

    @Test
    void anAddressIsAddedBeforeTheOldOneIsRemoved() {
        listed(ipv4(0, 1));
        put("multiple", ipv4(1, 1));

        assertThat(reconcile()).isEmpty();

        assertThat(zone.changes).containsExactly("+1 -0", "+0 -1");
        assertThat(store.dnsChanges).isEqualTo(Map.of(Kind.ADDITION, "C1", Kind.REMOVAL, "C2"));
        assertThat(state.snapshot().changes()).isEqualTo(2);
    }

    @Test
    void anOlderChangeIdIsDeletedBeforeTheNextChange() {
        store.dnsChanges.putAll(Map.of(Kind.ADDITION, "old", Kind.REMOVAL, "old"));
        put("multiple", ipv4(0, 1));
        zone.beforeChange = () -> assertThat(store.dnsChanges).containsOnlyKeys(Kind.REMOVAL);

        reconcile();

        assertThat(store.dnsChanges).isEqualTo(Map.of(Kind.ADDITION, "C1", Kind.REMOVAL, "old"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachIpVersionHasItsOwnLimit(boolean isIpv6Full) {
        List<String> v4 = ipv4(0, isIpv6Full ? 3 : Capacity.RECORD_SET + 2);
        List<String> v6 = addresses("fd00::%d:%d", 0, isIpv6Full ? Capacity.RECORD_SET + 2 : 3);
        listed(v4.subList(0, 1));
        listed(v6.subList(0, 1));
        put("multiple", v4);
        put("multiple", v6);

        assertThat(reconcile()).as("the rest is retried").isPresent();

        assertThat(zone.members).hasSize(Capacity.RECORD_SET + 3);
        assertThat(state.snapshot().refusals().reasons()).hasSize(2).allSatisfy((member, reason) -> {
            assertThat(member.id()).isIn(isIpv6Full ? v6 : v4);
            assertThat(Capacity.isNoRoom(reason)).isTrue();
        });
    }

    @Test
    void aFullRecordSetIsReplacedInOneChange() {
        listed(ipv4(0, Capacity.RECORD_SET));
        put("multiple", ipv4(300, Capacity.RECORD_SET));

        assertThat(reconcile()).isEmpty();

        assertThat(zone.changes).containsExactly("+300 -300");
    }

    @Test
    void aFullRecordSetLosesNoAddressWhileRemovalsAreSuspended() {
        hold = "etcd was restored";
        listed(ipv4(0, Capacity.RECORD_SET - 1));
        put("multiple", ipv4(300, Capacity.RECORD_SET));

        reconcile();

        assertThat(zone.changes).containsExactly("+1 -0");
        assertThat(state.snapshot().plan().holdReason()).isEqualTo(hold);
    }

    @Test
    void theMinimumCountsOnlyTheAddressesThatFit() {
        minMembers = Capacity.RECORD_SET + 1;
        listed(ipv4(0, Capacity.RECORD_SET));
        put("multiple", ipv4(1, Capacity.RECORD_SET + 5));

        reconcile();

        assertThat(zone.changes).isEmpty();
    }

    @Test
    void aKeyThatTheWatchHasNotReportedKeepsItsAddress() {
        listed(ipv4(0, Capacity.RECORD_SET));
        put("multiple", ipv4(1, Capacity.RECORD_SET));
        store.put(NAME + "/multiple/" + ipv4(0, 1).get(0));

        assertThat(reconcile()).isPresent();

        assertThat(zone.changes).isEmpty();
    }

    /** In a full record set, the removal is part of an addition. With {@code --once}, no watch reports the key. */
    @ParameterizedTest
    @ValueSource(ints = {2, Capacity.RECORD_SET})
    void aKeyThatReturnsWhileTheRecordsAreReadKeepsItsAddress(int size) {
        listed(ipv4(0, size));
        put("multiple", ipv4(1, size == Capacity.RECORD_SET ? size : size - 1));
        zone.beforeChange = () -> store.put(NAME + "/multiple/" + ipv4(0, 1).getFirst());

        assertThat(reconcile()).isPresent();

        assertThat(zone.changes).isEmpty();
        assertThat(state.snapshot().observation().known().orElseThrow().members())
                .isEqualTo(zone.members);
    }

    @Test
    void aKeyThatReturnsWhileTheRecordsAreReadDelaysNoOtherRemoval() {
        listed(List.of("10.0.0.1", "10.0.0.2", "10.0.0.3"));
        put("multiple", List.of("10.0.0.1"));
        zone.beforeChange = () -> store.put(NAME + "/multiple/10.0.0.2");

        reconcile();

        assertThat(zone.members).extracting(Member::id).containsOnly("10.0.0.1", "10.0.0.2");
    }

    @Test
    void noAddressLeavesIfEtcdFailsWhileTheRecordsAreRead() {
        listed(ipv4(0, 2));
        put("multiple", ipv4(0, 1));
        zone.beforeChange = () -> store.isUnreachable = true;

        assertThatThrownBy(this::reconcile).hasMessage("etcd is unreachable");

        assertThat(zone.changes).isEmpty();
    }

    @Test
    void anUnreportedKeyCountsInEverySpellingOfTheName() {
        String spelled = "route53/eu-west-1/Z1/WWW.example.com./multiple/";
        listed(List.of("10.0.0.1", "10.0.0.2", "10.0.0.3"));
        put(spelled + "10.0.0.1");
        store.put(spelled + "10.0.0.2");
        store.put(spelled + "no-address");

        reconcile();

        assertThat(zone.members).extracting(Member::id).containsOnly("10.0.0.1", "10.0.0.2");
    }

    @Test
    void aSwitchInAFullRecordSetFreesOnePlaceOfItsIpVersion() {
        switchTimeout = Duration.ofMinutes(1);
        listed(addresses("fd00::%d:%d", 0, Capacity.RECORD_SET));
        listed(ipv4(0, 1));
        put("single", List.of("fd00::9:9"));

        assertThat(reconcile()).isPresent();

        assertThat(zone.changes).containsExactly("+1 -1");
        assertThat(zone.members).extracting(Member::id).contains("fd00::9:9", "10.0.1.1");
    }

    @Test
    void theOldAddressStaysUntilTheNameServersHaveTheNewOne() {
        switchTimeout = Duration.ofSeconds(10);
        listed(ipv4(0, 1));
        put("single", ipv4(1, 1));
        reconcile();

        elapsed = switchTimeout;
        assertThat(reconcile()).isPresent();
        assertThat(zone.members).hasSize(2);
        assertThat(state.snapshot().problem().orElseThrow()).hasMessageContaining("--switch-timeout");
        assertThat(state.snapshot().retryAt()).isPresent();

        zone.isInSync = true;
        assertThat(reconcile()).isEmpty();
        assertThat(zone.members).extracting(Member::id).containsExactlyElementsOf(ipv4(1, 1));
    }

    /** An address that is already listed has no change ID. The status of a new address's change cannot be read. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void withoutAStatusASwitchWaitsAMinuteAndDoesNotTimeOut(boolean isAlreadyListed) {
        switchTimeout = Duration.ofSeconds(10);
        zone.mayReadChanges = false;
        listed(ipv4(0, isAlreadyListed ? 2 : 1));
        put("single", ipv4(1, 1));
        reconcile();

        elapsed = Duration.ofSeconds(59);
        reconcile();
        assertThat(zone.members).hasSize(2);
        assertThat(state.snapshot().problem()).isEmpty();

        elapsed = Duration.ofSeconds(60);
        reconcile();
        assertThat(zone.members).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {60, 5})
    void theTtlIsRewrittenOnlyIfItDiffersFromTheOption(int seconds) {
        requiredTtl = Optional.of(Duration.ofSeconds(seconds));
        listed(ipv4(0, 1));
        put("multiple", ipv4(0, 1));

        assertThat(reconcile()).isEmpty();

        assertThat(zone.changes).isEqualTo(seconds == 60 ? List.of() : List.of("TTL"));
        assertThat(state.snapshot().changes()).isEqualTo(zone.changes.size());
    }

    @Test
    void anUnreachableEtcdDoesNotPreventAChange() {
        put("multiple", ipv4(0, 1));
        reconcile();
        store.lostResponses = 2;
        put("multiple", ipv4(1, 1));

        assertThat(reconcile()).isEmpty();

        assertThat(zone.members).hasSize(2);
    }

    @Test
    void onlyAnAddressThatLbmanagerHasAddedIsOwned() {
        policy = ChangeRules.Policy.OWNED;
        listed(List.of("10.0.0.1"));
        put("multiple", List.of("10.0.0.2"));

        reconcile();

        assertThat(store.managed())
                .isEqualTo(Map.of(NAME, ManagedRecord.EMPTY.withOwned(Set.of(new Member("10.0.0.2", null)))));
    }

    @Test
    void theAddressesAreChangedRightAfterTheTtl() {
        requiredTtl = Optional.of(Duration.ofSeconds(5));
        listed(ipv4(0, 1));
        put("multiple", ipv4(0, 2));

        reconcile();

        assertThat(zone.changes).containsExactly("TTL", "+1 -0");
    }
}
