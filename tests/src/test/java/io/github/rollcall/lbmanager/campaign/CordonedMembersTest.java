package io.github.rollcall.lbmanager.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Cordons;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.HostedZone;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.lbmanager.ChangeRules;
import io.github.rollcall.lbmanager.ChangeRules.Policy;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Cordons members under a running lbmanager, on a simulated clock. */
class CordonedMembersTest {
    private static final String API = "alb/us-east-1/api/multiple/";
    private static final String SINGLE = "alb/us-east-1/api/single/";
    private static final String IPS = "alb/us-east-1/ips/multiple/";
    private static final String WWW = "route53/us-east-1/Z1/www.example.com/multiple/";
    private static final String READ = "DescribeInstances";
    private static final Duration MOMENT = Duration.ofSeconds(3);
    private static final Duration POLL = Duration.ofSeconds(8);
    private static final Duration WHILE = Duration.ofMinutes(4);

    @AutoClose
    private final InProcess.Recording log = new InProcess.Recording();

    @AutoClose
    private final Simulation time = new Simulation(1);

    private final StrictAws aws = new StrictAws(time);
    private final Balancer api = aws.targetGroup("api").healthyAfter(Duration.ofSeconds(30));
    private final HostedZone zone = aws.zone("Z1");
    private final SimulatedEtcd etcd = new SimulatedEtcd(time);
    private Policy policy = Policy.KEEP_EXISTING;
    private int minMembers;
    private Replica daemon;

    private void start() {
        ChangeRules rules = new ChangeRules(policy, minMembers, "100%", Duration.ofMinutes(10), false);
        daemon = new Replica(time, etcd, aws, rules, Defect.NONE, _ -> {});
    }

    private void serve(String... keys) {
        etcd.hasLeases = false;
        Stream.of(keys).forEach(etcd::put);
        start();
        time.sleep(WHILE);
    }

    private void restart() {
        daemon.stop();
        start();
    }

    private void takeOut(String id) {
        aws.instance(id).cordon(Cordons.ofInstance(Placement.inGroup("api", id, 8080)));
        api.deregister(new Member(id, null));
    }

    private void beginReturn(String id) {
        aws.instance(id).cordon(aws.instance(id).cordons().getFirst().with(Cordon.State.RETURNING, Optional.empty()));
    }

    private void cordonAddresses(String id, String... addresses) {
        aws.instance(id).addresses(addresses).cordon(Cordons.ofInstance());
    }

    private List<String> members() {
        return api.registered().stream().map(Member::id).sorted().toList();
    }

    private Set<String> addresses() {
        return zone.listed("www.example.com");
    }

    /** These are the conditions of the alerts. */
    private void assertNobodyIsPaged() {
        assertThat(daemon.snapshots()).isNotEmpty().allSatisfy(state -> {
            assertThat(state.problem()).isEmpty();
            assertThat(state.plan().heldBack()).isEmpty();
            assertThat(state.isSettled()).isTrue();
            assertThat(state.lastSuccess())
                    .isAfter(Simulation.START.plus(time.elapsed()).minusSeconds(65));
        });
    }

    @Test
    void aCordonJustBeforeAResyncIsReadBeforeTheDriftIsCorrected() {
        serve(API + "i-a", API + "i-b");
        time.sleep(Duration.ofMillis(59_990));
        takeOut("i-a");
        time.sleep(WHILE);
        assertThat(members()).containsExactly("i-b");
        assertThat(aws.calls("RegisterTargets")).hasSize(1);
        assertNobodyIsPaged();
    }

    @Test
    void aNewPortIsRegisteredAsSoonAsTheCordonEnds() {
        serve(API + "i-a", API + "i-b");
        takeOut("i-a");
        time.sleep(POLL);
        etcd.transaction(List.of(API + "i-a:32768"), List.of(API + "i-a"));
        time.sleep(Duration.ofSeconds(20));
        assertThat(members()).containsExactly("i-b");

        beginReturn("i-a");
        time.sleep(POLL);
        assertThat(api.registered()).containsExactlyInAnyOrder(new Member("i-a", 32768), new Member("i-b", 8080));
    }

    @Test
    void aCordonDeregistersNobodyAndLeavesOtherPortsAlone() {
        serve(API + "i-a", API + "i-b");
        aws.instance("i-a").cordon(Cordons.ofMembers(Placement.inGroup("api", "i-a", 8080)));
        time.sleep(POLL);
        etcd.put(API + "i-a:9090");
        time.sleep(WHILE);
        assertThat(members()).containsExactly("i-a", "i-a", "i-b");
    }

    @Test
    void aCordonKeepsTheAddressOfAPeeredInstanceOut() {
        Balancer group = aws.ipTargetGroup("ips").outsideVpc("10.9.0.1", "10.9.0.2");
        aws.instance("i-a").addresses("10.9.0.1").inVpc("vpc-peered");
        serve(IPS + "10.9.0.1", IPS + "10.9.0.2");
        aws.instance("i-a").cordon(Cordons.ofInstance(Placement.inGroup("ips", "10.9.0.1", 8080)));
        group.deregister(new Member("10.9.0.1", null));
        time.sleep(WHILE.multipliedBy(2));
        restart();
        etcd.put(IPS + "10.9.0.1:9090");
        time.sleep(WHILE);
        assertThat(group.registered()).map(Member::id).containsExactly("10.9.0.2");
        assertNobodyIsPaged();

        aws.instance("i-a").deleteCordons();
        time.sleep(POLL);
        assertThat(group.registered()).hasSize(3);
    }

    @Test
    void aPeeredInstanceStaysOutOfATargetGroupThatItsCordonHasNotRecorded() {
        Balancer group = aws.ipTargetGroup("ips").outsideVpc("10.9.0.1");
        cordonAddresses("i-a", "10.9.0.1");
        aws.instance("i-a").inVpc("vpc-peered");
        serve(IPS + "10.9.0.1", IPS + "10.0.0.2");
        assertThat(group.registered()).map(Member::id).containsExactly("10.0.0.2");
        assertThat(aws.calls("RegisterTargets")).hasSize(2);
        assertNobodyIsPaged();

        aws.instance("i-a").deleteCordons();
        time.sleep(POLL);
        assertThat(group.registered()).hasSize(2);
    }

    @Test
    void aCordonCoversTheAddressesOfADelegatedPrefix() {
        Balancer group = aws.ipTargetGroup("ips");
        aws.instance("i-a").addresses("10.0.0.1").prefixes("10.0.1.16/28").cordon(Cordons.ofInstance());
        serve(IPS + "10.0.1.17", IPS + "10.0.1.33", WWW + "10.0.1.17", WWW + "10.0.1.33");
        assertThat(group.registered()).map(Member::id).containsExactly("10.0.1.33");
        assertThat(addresses()).containsExactly("10.0.1.33");

        aws.instance("i-a").deleteCordons();
        time.sleep(POLL);
        assertThat(group.registered()).hasSize(2);
        assertThat(addresses()).hasSize(2);
    }

    @Test
    void anAddressIsMatchedWithinTheVpcOfItsTargetGroup() {
        Balancer group = aws.ipTargetGroup("ips");
        cordonAddresses("i-a", "10.0.0.1");
        cordonAddresses("i-b", "10.0.0.2");
        aws.instance("i-b").inVpc("vpc-other");
        serve("alb/us-east-1/ips/multiple/10.0.0.1", "alb/us-east-1/ips/multiple/10.0.0.2");
        assertThat(group.registered()).containsExactly(new Member("10.0.0.2", 8080));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCoveredKeyOfClassSingleSwitchesNothing(boolean oldKeyIsSingle) {
        String old = (oldKeyIsSingle ? SINGLE : API) + "i-a";
        serve(old);
        takeOut("i-b");
        time.sleep(POLL);
        etcd.put(SINGLE + "i-b");
        time.sleep(WHILE);
        api.deregister(new Member("i-a", null));
        time.sleep(Duration.ofMinutes(20));
        assertThat(members()).containsExactly("i-a");
        assertThat(etcd.keys).containsKey(old);
        assertNobodyIsPaged();

        aws.instance("i-b").deleteCordons();
        time.sleep(POLL);
        assertThat(members()).containsExactly("i-a", "i-b");
        time.sleep(WHILE);
        assertThat(members()).containsExactly("i-b");
        assertThat(etcd.keys).containsOnlyKeys(SINGLE + "i-b");
    }

    @ParameterizedTest
    @ValueSource(strings = {API, SINGLE})
    void aCoveredMemberReplacesNobodyUntilItIsInService(String folder) {
        serve(folder + "i-a");
        takeOut("i-b");
        time.sleep(POLL);
        etcd.transaction(List.of(folder + "i-b"), List.of(folder + "i-a"));
        time.sleep(Duration.ofMinutes(20));
        assertThat(members()).containsExactly("i-a");
        assertNobodyIsPaged();

        api.healthyAfter(Duration.ZERO).failHealthChecks("i-b").register(new Member("i-b", null));
        beginReturn("i-b");
        time.sleep(WHILE);
        assertThat(members()).containsExactly("i-a", "i-b");
        api.passHealthChecks("i-b");
        time.sleep(WHILE);
        assertThat(members()).containsExactly("i-b");
    }

    @Test
    void aStoppingMemberLeavesAlthoughTheOtherIsCordoned() {
        start();
        List.of(API + "i-a", API + "i-b").forEach(etcd::put);
        time.sleep(WHILE);
        takeOut("i-b");
        time.sleep(POLL);
        etcd.delete(API + "i-a");
        time.sleep(MOMENT);
        assertThat(members()).isEmpty();
    }

    @Test
    void aCoveredMemberDoesNotCountForTheMinimum() {
        minMembers = 2;
        serve(API + "i-a", API + "i-b", API + "i-c");
        aws.instance("i-a").cordon(Cordons.ofInstance());
        time.sleep(POLL);
        etcd.delete(API + "i-c");
        time.sleep(WHILE);
        assertThat(members()).containsExactly("i-a", "i-b", "i-c");
    }

    @Test
    void anExistingMemberIsRememberedUntilItsCordonIsDeleted() {
        api.with("i-old", "i-retired");
        serve(API + "i-a");
        takeOut("i-old");
        takeOut("i-retired");
        time.sleep(WHILE);
        restart();
        beginReturn("i-old");
        aws.instance("i-retired").deleteCordons();
        time.sleep(WHILE);
        assertThat(members()).containsExactly("i-a");

        Stream.of("i-old", "i-retired").forEach(id -> api.register(new Member(id, null)));
        aws.lag(Duration.ofSeconds(8)).instance("i-old").deleteCordons();
        time.sleep(WHILE);
        assertThat(members()).containsExactly("i-a", "i-old");
    }

    @Test
    void anExistingMemberIsNotForgottenWhileItsCordonIsShownLate() {
        api.with("i-old");
        serve(API + "i-a");
        time.sleep(Duration.ofSeconds(59));
        api.deregister(new Member("i-old", null));
        time.sleep(Duration.ofSeconds(9));
        takeOut("i-old");
        time.sleep(WHILE);
        assertThat(etcd.managed.values()).allMatch(record -> record.existing().size() == 1);
    }

    @Test
    void aMemberThatIsOutAtTheFirstKeyCountsAsExisting() {
        takeOut("i-old");
        serve(API + "i-a");
        api.register(new Member("i-old", null));
        aws.instance("i-old").deleteCordons();
        time.sleep(WHILE);
        assertThat(members()).containsExactly("i-a", "i-old");
    }

    @Test
    void aMemberThatAScriptPutsBackIsStillOwned() {
        policy = Policy.OWNED;
        serve(API + "i-a", API + "i-b");
        takeOut("i-a");
        time.sleep(WHILE);
        api.register(new Member("i-a", null));
        aws.instance("i-a").deleteCordons();
        time.sleep(WHILE);
        etcd.delete(API + "i-a");
        time.sleep(MOMENT);
        assertThat(members()).containsExactly("i-b");
    }

    @Test
    void aDomainNameKeepsTheLastAddressOfEachType() {
        serve(WWW + "10.0.0.1", WWW + "10.0.0.2", WWW + "fd00::1");
        aws.instance("i-b").addresses("10.0.0.2").cordon(Cordons.ofMembers(Placement.inGroup("api", "i-b", 8080)));
        cordonAddresses("i-a", "10.0.0.1", "fd00::1");
        time.sleep(POLL);
        assertThat(addresses()).containsExactlyInAnyOrder("10.0.0.2", "fd00::1");
        cordonAddresses("i-b", "10.0.0.2");
        time.sleep(WHILE);
        assertThat(addresses()).containsExactlyInAnyOrder("10.0.0.2", "fd00::1");
        assertNobodyIsPaged();

        beginReturn("i-a");
        time.sleep(POLL);
        assertThat(addresses()).containsExactlyInAnyOrder("10.0.0.1", "fd00::1");
    }

    @ParameterizedTest
    @CsvSource({"UPSERT_ONLY, 0, 3", "SYNC, 2, 2", "OWNED, 0, 1"})
    void theGuardsKeepCordonedAddressesWithoutAnAlert(Policy chosen, int least, int remaining) {
        policy = chosen;
        minMembers = least;
        serve(WWW + "10.0.0.1", WWW + "10.0.0.2", WWW + "10.0.0.3");
        cordonAddresses("i-a", "10.0.0.1", "10.0.0.2");
        time.sleep(WHILE);
        assertThat(addresses()).hasSize(remaining).contains("10.0.0.3");
        assertNobodyIsPaged();
    }

    @Test
    void anAddressFromBeforeTheFirstKeyLeavesAndReturns() {
        serve(WWW + "10.0.0.1");
        daemon.stop();
        etcd.managed.clear();
        etcd.delete(WWW + "10.0.0.1");
        serve(WWW + "10.0.0.2");
        cordonAddresses("i-a", "10.0.0.1");
        time.sleep(WHILE);
        assertThat(addresses()).containsExactly("10.0.0.2");

        daemon.stop();
        aws.instance("i-a").deleteCordons();
        serve();
        assertThat(addresses()).containsExactlyInAnyOrder("10.0.0.1", "10.0.0.2");
        assertThat(etcd.managed.values())
                .allMatch(record ->
                        record.existing().size() == 1 && record.cordoned().isEmpty());
    }

    @Test
    void aReadThatIsOlderThanThePreviousOneEndsNoCordon() {
        serve(API + "i-a", API + "i-b");
        takeOut("i-a");
        int before = aws.calls(READ).size();
        time.runUntil(() -> aws.calls(READ).size() > before, POLL);
        time.sleep(MOMENT.dividedBy(2));
        aws.instance("i-a").deleteCordons();
        time.sleep(POLL);
        assertThat(members()).containsExactly("i-b");
        time.sleep(POLL);
        assertThat(members()).containsExactly("i-a", "i-b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Throttling", "ServiceUnavailable"})
    void aNewLeaderUsesTheRecordWhileEc2Fails(String code) {
        serve(API + "i-a", API + "i-b");
        takeOut("i-a");
        time.sleep(POLL);
        aws.fail(READ, code, WHILE.multipliedBy(3));
        time.sleep(WHILE);
        restart();
        etcd.put(API + "i-c");
        time.sleep(POLL.plus(MOMENT));
        assertThat(members()).containsExactly("i-b", "i-c");
        aws.instance("i-a").deleteCordons();
        time.sleep(WHILE);
        assertThat(members()).containsExactly("i-b", "i-c");
        assertNobodyIsPaged();

        time.sleep(WHILE.multipliedBy(2));
        assertThat(members()).containsExactly("i-a", "i-b", "i-c");
    }

    @Test
    void aDenialIsLoggedOnceAndCordonsAreIgnored() {
        aws.deny(READ);
        takeOut("i-a");
        serve(API + "i-a");
        time.sleep(Duration.ofMinutes(10));
        assertThat(members()).containsExactly("i-a");
        assertThat(aws.calls(READ)).hasSize(3);
        assertThat(log.err()).containsOnlyOnce("cordons are ignored");
    }

    @Test
    void onlyTheLeaderListsTheCordonsAndARenewalCausesNoOtherRequest() {
        takeOut("i-a");
        serve(API + "i-a", API + "i-b", WWW + "10.0.0.1");
        start();
        int lists = aws.calls(READ).size();
        int reads = aws.calls("DescribeTargetHealth").size();
        for (int i = 0; i < 8; i++) {
            Cordon cordon = aws.instance("i-a").cordons().getFirst();
            aws.instance("i-a").cordon(cordon.with(cordon.state(), Optional.of(Simulation.START.plusSeconds(i))));
            time.sleep(Cordon.RENEWAL);
        }
        assertThat(aws.calls(READ)).hasSize(lists + 24);
        assertThat(aws.calls("DescribeTargetHealth")).hasSize(reads + 2);
    }

    @Test
    void aCordonedInstanceWithAKeyForANewPortDoesNotKeepItsOldPort() {
        takeOut("i-a");
        serve(API + "i-a:32768", API + "i-b");
        api.register(new Member("i-a", null));
        aws.instance("i-a").deleteCordons();
        time.sleep(WHILE);
        assertThat(api.registered()).containsExactlyInAnyOrder(new Member("i-a", 32768), new Member("i-b", 8080));
    }

    @Test
    void aMemberThatIsOutOfAnotherLoadBalancerAtTheFirstKeyIsNotExisting() {
        aws.instance("i-old").cordon(Cordons.ofMembers(Placement.inGroup("admin", "i-old", 8080)));

        serve(API + "i-a");

        assertThat(etcd.managed.values())
                .singleElement()
                .matches(record -> record.existing().isEmpty());
    }

    @Test
    void aCordonOfAnotherLoadBalancerDoesNotKeepAnExistingMemberRecorded() {
        api.with("i-old");
        serve(API + "i-a");
        aws.instance("i-old").cordon(Cordons.ofMembers(Placement.inGroup("admin", "i-old", 8080)));

        api.deregister(new Member("i-old", null));
        time.sleep(WHILE);

        assertThat(etcd.managed.values())
                .singleElement()
                .matches(record -> record.existing().isEmpty());
    }

    @Test
    void anAddressLeavesOnlyAfterEtcdHasConfirmedThatItIsCordoned() {
        serve(WWW + "10.0.0.1", WWW + "10.0.0.2");
        daemon.loseRecordResponses(Duration.ofMinutes(1));

        cordonAddresses("i-a", "10.0.0.1");
        time.sleep(Duration.ofSeconds(50));
        assertThat(addresses()).hasSize(2);

        time.sleep(WHILE);
        assertThat(addresses()).containsExactly("10.0.0.2");
        assertThat(log.err()).containsOnlyOnce("deregistered=10.0.0.1");
    }

    @Test
    void aCordonIsLoggedOnceAndAFailureOfEc2UntilItEnds() {
        serve(API + "i-a", API + "i-b");
        takeOut("i-a");
        time.sleep(WHILE);
        assertThat(log.err()).containsOnlyOnce(Cordons.ofInstance().describe());

        aws.fail(READ, "InternalError", WHILE);
        time.sleep(WHILE.multipliedBy(2));

        assertThat(log.err()).containsSubsequence("warning: cannot read the cordons", "cordons/us-east-1: recovered");
    }

    @Test
    void aKnownCordonEndsIfAwsBeginsToDenyTheRead() {
        serve(API + "i-a", API + "i-b");
        takeOut("i-a");
        time.sleep(POLL);

        aws.deny(READ);
        time.sleep(WHILE);

        assertThat(members()).containsExactly("i-a", "i-b");
    }
}
