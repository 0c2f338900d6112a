package io.github.rollcall.lbmanager.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.lbmanager.ChangeRules;
import io.github.rollcall.lbmanager.ChangeRules.Policy;
import io.github.rollcall.lbmanager.reconcile.ManagedRecord;
import io.github.rollcall.loadbalancer.Member;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replaces members of class {@code multiple} under a running lbmanager, on a simulated clock. */
class ReplacedMembersTest {
    private static final String FOLDER = "alb/us-east-1/api/multiple/";
    private static final Duration STARTUP = Duration.ofSeconds(90);
    private static final Duration SWITCH_TIMEOUT = Duration.ofMinutes(10);
    private static final Duration MOMENT = Duration.ofSeconds(3);
    private static final Duration WHILE = Duration.ofMinutes(4);

    private final InProcess.Recording discardedLog = new InProcess.Recording();

    @AutoClose
    private final Simulation time = new Simulation(1);

    private final StrictAws aws = new StrictAws(time);
    private final Balancer api = aws.targetGroup("api").healthyAfter(STARTUP);
    private final SimulatedEtcd etcd = new SimulatedEtcd(time);
    private String maxRemovals = "100%";
    private int minMembers;
    private Replica daemon;

    @AfterEach
    void stopRecording() {
        discardedLog.close();
    }

    private void start() {
        ChangeRules rules = new ChangeRules(Policy.KEEP_EXISTING, minMembers, maxRemovals, SWITCH_TIMEOUT, false);
        daemon = new Replica(time, etcd, aws, rules, Defect.NONE, id -> {});
        time.sleep(MOMENT);
    }

    private void restart() {
        daemon.stop();
        start();
    }

    private void serve(String... ids) {
        etcd.hasLeases = false;
        start();
        put(ids);
        time.sleep(WHILE);
    }

    private void put(String... ids) {
        Stream.of(ids).forEach(id -> etcd.put(FOLDER + id));
        time.sleep(MOMENT);
    }

    private void deleteOneByOne(String... ids) {
        for (String id : ids) {
            etcd.delete(FOLDER + id);
            time.sleep(MOMENT);
        }
    }

    private static String[] hosts(String release, int count) {
        return IntStream.range(0, count).mapToObj(n -> "i-" + release + n).toArray(String[]::new);
    }

    private List<String> members() {
        return api.registered().stream().map(Member::id).sorted().toList();
    }

    private long serving() {
        return api.registered().stream()
                .filter(member -> api.state(member) == Balancer.State.HEALTHY)
                .count();
    }

    @Test
    void tenOldMembersServeUntilTenNewOnesDo() {
        serve(hosts("a", 10));

        put(hosts("b", 10));
        deleteOneByOne(hosts("a", 10));

        assertThat(serving()).isEqualTo(10);
        time.sleep(STARTUP);
        assertThat(members()).containsExactly(hosts("b", 10));
    }

    @Test
    void aSmallerReleaseKeepsOnlyAsManyOldMembers() {
        serve(hosts("a", 5));

        put(hosts("b", 2));
        deleteOneByOne(hosts("a", 4));

        assertThat(members()).containsExactly("i-a0", "i-a1", "i-a4", "i-b0", "i-b1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theOldMemberStaysIfTheNewOneFailedBeforeTheDeletion(boolean restarts) {
        serve("i-a");
        api.failHealthChecks("i-b");
        put("i-b");
        time.sleep(WHILE);
        if (restarts) {
            restart();
        }

        deleteOneByOne("i-a");
        time.sleep(SWITCH_TIMEOUT.multipliedBy(2));

        assertThat(members()).containsExactly("i-a", "i-b");
        api.passHealthChecks("i-b");
        time.sleep(WHILE);
        assertThat(members()).containsExactly("i-b");
    }

    @Test
    void oneBrokenHostKeepsAnOldMemberOnlyUntilTheTimeout() {
        serve(hosts("a", 3));
        api.failHealthChecks("i-b0");
        put(hosts("b", 3));
        deleteOneByOne(hosts("a", 3));
        time.sleep(WHILE);
        assertThat(members()).containsExactly("i-a0", "i-b0", "i-b1", "i-b2");

        restart();
        time.sleep(SWITCH_TIMEOUT.minus(WHILE).plusSeconds(15));

        assertThat(members()).containsExactly(hosts("b", 3));
        deleteOneByOne("i-b1");
        assertThat(members()).containsExactly("i-b0", "i-b2");
    }

    @Test
    void aMemberThatHasFailedAfterServingKeepsNobody() {
        serve("i-a", "i-b");
        api.failHealthChecks("i-b");

        deleteOneByOne("i-a");

        assertThat(members()).containsExactly("i-b");
    }

    @Test
    void aMemberThatAutoScalingHasJustRegisteredIsNewToo() {
        serve("i-a");
        api.register(new Member("i-b", null));
        daemon.stop();
        put("i-b");
        deleteOneByOne("i-a");
        start();

        api.failHealthChecks("i-b");
        time.sleep(WHILE);

        assertThat(members()).containsExactly("i-a", "i-b");
    }

    @Test
    void anAnnouncedMemberLeavesImmediately() {
        start();
        put("i-a");
        time.sleep(WHILE);

        put("i-b");
        deleteOneByOne("i-a");

        assertThat(members()).containsExactly("i-b");
    }

    @Test
    void aMemberWhoseLeaseIsUnknownAfterARestartWaits() {
        start();
        put("i-a");
        time.sleep(WHILE);
        daemon.stop();

        put("i-b");
        deleteOneByOne("i-a");
        start();

        assertThat(members()).containsExactly("i-a", "i-b");
        time.sleep(WHILE);
        assertThat(members()).containsExactly("i-b");
    }

    @Test
    void keysThatComeAndGoDuringASlowCallEndTheStatusAsExisting() {
        etcd.hasLeases = false;
        api.with("i-a", "i-byhand");
        start();
        aws.slow(Duration.ofSeconds(8), Duration.ofSeconds(20));

        put("i-a", "i-b");
        deleteOneByOne("i-a");

        time.sleep(Duration.ofSeconds(45));
        assertThat(members()).containsExactly("i-a", "i-b", "i-byhand");
        time.sleep(WHILE);
        assertThat(members()).containsExactly("i-b", "i-byhand");
    }

    @Test
    void aNewLeaderKnowsTheKeysThatItSawAsAStandby() {
        api.with("i-a");
        serve("i-b");
        Replica leader = daemon;
        start();

        leader.kill();
        put("i-a");
        deleteOneByOne("i-a");
        time.sleep(WHILE);

        assertThat(members()).containsExactly("i-b");
    }

    @Test
    void aStandbyForgetsTheKeysOfALoadBalancerThatWasReleased() {
        serve("i-a");
        Replica leader = daemon;
        start();
        deleteOneByOne("i-a");
        time.sleep(Duration.ofSeconds(15));
        api.with("i-a").register(new Member("i-a", null));
        put("i-b");

        leader.stop();
        time.sleep(WHILE);

        assertThat(members()).containsExactly("i-a", "i-b");
    }

    @Test
    void waitingMembersDoNotAddUpToALimitOfRemovals() {
        maxRemovals = "1";
        serve(hosts("a", 4));

        put(hosts("b", 4));
        deleteOneByOne(hosts("a", 4));
        time.sleep(WHILE);

        assertThat(members()).containsExactly(hosts("b", 4));
    }

    @Test
    void waitingMembersStillCountForTheMinimum() {
        minMembers = 2;
        serve("i-a", "i-b");
        put("i-c");
        deleteOneByOne("i-a");

        deleteOneByOne("i-b");
        time.sleep(WHILE);

        assertThat(members()).containsExactly("i-a", "i-b", "i-c");
    }

    @Test
    void aRollbackDoesNotTrustAReadFromBeforeTheDeregistration() {
        serve("i-a");
        aws.lag(Duration.ofSeconds(8));
        put("i-b");
        deleteOneByOne("i-a");
        while (members().contains("i-a")) {
            time.sleep(Duration.ofMillis(200));
        }

        etcd.transaction(List.of(FOLDER + "i-a"), List.of(FOLDER + "i-b"));
        time.sleep(Duration.ofSeconds(30));

        assertThat(serving()).isOne();
        time.sleep(WHILE);
        assertThat(members()).containsExactly("i-a");
    }

    @Test
    void aNewMemberIsRegisteredAndRecordedAlthoughEtcdDoesNotConfirmTheRecord() {
        serve("i-a");
        api.failHealthChecks("i-b");
        daemon.loseRecordResponses(Duration.ofMinutes(1));

        put("i-b");

        assertThat(members()).containsExactly("i-a", "i-b");
        etcd.managed.replaceAll((_, _) -> ManagedRecord.EMPTY);
        time.sleep(WHILE);
        restart();
        deleteOneByOne("i-a");
        assertThat(members()).containsExactly("i-a", "i-b");
    }

    @Test
    void aSettledLoadBalancerCostsOneReadPerResync() {
        serve(hosts("a", 3));
        int before = aws.calls("DescribeTargetHealth").size();

        time.sleep(Duration.ofMinutes(10));

        assertThat(aws.calls("DescribeTargetHealth")).hasSize(before + 10);
    }

    @Test
    void aLargeChangeIsHeldBackAlthoughAnEarlierMemberWaits() {
        maxRemovals = "1";
        serve(hosts("a", 4));
        put("i-b0");
        deleteOneByOne("i-a0");

        etcd.transaction(List.of(), List.of(FOLDER + "i-a1", FOLDER + "i-a2"));
        time.sleep(WHILE);

        assertThat(members()).contains("i-a1", "i-a2");
    }
}
