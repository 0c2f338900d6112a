package io.github.rollcall.clustercron;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.clustercron.coordination.CoordinatedRun;
import io.github.rollcall.clustercron.coordination.CoordinatedRun.Turn;
import io.github.rollcall.clustercron.coordination.JobPlan;
import io.github.rollcall.clustercron.history.Expectation;
import io.github.rollcall.clustercron.history.Recording;
import io.github.rollcall.clustercron.history.RunIdentity;
import io.github.rollcall.clustercron.slot.Slot;
import io.github.rollcall.clustercron.slot.SlotLength;
import io.github.rollcall.clustercron.store.EtcdJobStore;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.harness.Cordons;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.MemoryEtcd;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.loadbalancer.internal.cordon.HostCordons;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.tool.Shutdown;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A group whose master i-1 is cordoned. Taking a job without a command exits with 0, and leaving it exits with 1. */
class CordonedNodeTest {
    private static final String READ = "DescribeInstances";

    /** This slot does not end during a test. */
    private static final String JOB = "--job report --slot 438000h --grace PT0.001S ";

    private final Simulation time = new Simulation();
    private final StrictAws aws = new StrictAws(time);
    private MemoryEtcd etcd;

    @BeforeEach
    void cordonTheMaster() throws IOException {
        etcd = new MemoryEtcd(time::nanoTime, () -> false);
        aws.instance("i-1").cordon(Cordons.ofInstance());
    }

    @AfterEach
    void close() {
        time.close();
        etcd.close();
    }

    private static InstanceIdentity identity(String node) {
        return new InstanceIdentity(node, null, StrictAws.REGION, null);
    }

    private int run(String node, String line) {
        List<MemberHealth> health = Stream.of("i-1", "i-2")
                .map(id -> new MemberHealth(new Member(id, null), State.IN_SERVICE, "InService", ""))
                .toList();
        JobStorage storage =
                new StoreOptions().storage(() -> EtcdServer.connect(etcd.url()), () -> aws.clients(node, 2));
        return new ClusterCronService(
                        ThrottledFleetTest.options(line.split(" ", -1)),
                        () -> identity(node),
                        () -> health,
                        storage,
                        time.shutdown())
                .run();
    }

    @Test
    void theMasterLeavesTheSlotToAStandbyWithoutAWarning() {
        List<Integer> exits = new ArrayList<>();
        time.after(Duration.ofMillis(1), () -> exits.add(run("i-2", JOB + "asg web")));

        String log = InProcess.logOf(() -> exits.add(run("i-1", JOB + "asg web")));

        assertThat(exits).containsExactly(0, 1);
        assertThat(log).contains(Cordons.ofInstance().describe()).doesNotContain("warning");
    }

    /** Records a run on the master that is still going. */
    private void startEarlierRun(EtcdConnection connection) {
        Recording recording = new Recording(new Expectation.Unchanged(), Optional.empty());
        new EtcdJobStore(connection)
                .recorder(RunIdentity.create("report", "i-1"), Instant.now(), Optional.empty(), recording)
                .confirmAlive();
    }

    @Test
    void aStandbyRunsBesideAnEarlierRunAsTheMasterWould() {
        try (EtcdConnection connection = EtcdServer.connect(etcd.url())) {
            startEarlierRun(connection);
            List<Integer> exits = new ArrayList<>();
            time.after(Duration.ofMillis(1), () -> exits.add(run("i-2", JOB + "asg web")));

            String log = InProcess.logOf(() -> exits.add(run("i-1", JOB + "asg web")));

            assertThat(exits).containsExactly(0, 1);
            assertThat(log).doesNotContain("warning");
        }
    }

    /** A timer or {@code flock} does not start the master's job while the earlier run is going. */
    @Test
    void aStandbyDoesNotRunBesideAnEarlierRunIfTheMasterWasNotStarted() {
        try (EtcdConnection connection = EtcdServer.connect(etcd.url())) {
            startEarlierRun(connection);

            assertThat(run("i-2", JOB + "asg web")).isOne();
        }
    }

    @Test
    void aNodeThatFindsTheSlotTakenReadsNothing() {
        assertThat(run("i-2", JOB + "asg web")).isZero();

        assertThat(run("i-1", JOB + "asg web")).isOne();
        assertThat(aws.calls(READ)).extracting(StrictAws.Call::caller).containsExactly("i-2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "asg web",
                "--job report --slot 1d --grace none asg web",
                JOB + "--now asg web true",
                JOB + "elb web"
            })
    void otherJobsReadNothing(String line) {
        assertThat(run("i-1", line)).isZero();
        assertThat(aws.calls(READ)).isEmpty();
    }

    @Test
    void aCordonOfMembersStopsNoJob() {
        aws.instance("i-1").deleteCordons().cordon(Cordons.ofMembers(Placement.inClassic("web", "i-1")));

        assertThat(run("i-1", JOB + "asg web")).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"AccessDenied", "Throttling", "ServiceUnavailable"})
    void theJobRunsWithoutAWarningIfTheReadFails(String code) {
        aws.fail(READ, code, Duration.ofDays(1));

        String log =
                InProcess.logOf(() -> assertThat(run("i-1", JOB + "asg web")).isZero());

        assertThat(log).doesNotContain(": warning:", ": error:");
        assertThat(time.elapsed()).isLessThanOrEqualTo(HostCordons.PATIENCE);
    }

    @ParameterizedTest
    @CsvSource({"1h, 75", "20s, 20"})
    void aSlotThatStaysFreeIsAWarning(String length, int seconds) {
        Simulation.Host host = time.host();
        Shutdown shutdown = host.shutdown();
        Slot slot = Slot.at(host.instant(), "report", SlotLength.parse(length), ZoneOffset.UTC);
        JobPlan plan = new JobPlan(
                "report", Optional.of(slot), false, new Recording(new Expectation.Unchanged(), Optional.empty()));
        CordonGate gate = new CordonGate(new HostCordons(
                () -> aws.clients("i-1", 0),
                () -> identity("i-1"),
                host::nanoTime,
                shutdown::sleepUnlessStopped,
                host::random));

        try (EtcdConnection connection = EtcdServer.connect(etcd.url())) {
            CoordinatedRun run = new CoordinatedRun(new EtcdJobStore(connection), plan, "i-1", shutdown, host);
            assertThat(run.run(gate.guard(Turn.nowWithGrace(() -> true)), _ -> {
                        throw new AssertionError("the job ran");
                    }))
                    .isEmpty();

            assertThat(InProcess.logOf(() -> gate.leaveSlot(run, host.instant().plusSeconds(60))))
                    .contains("warning: not run: no other node has taken the slot, and this node is cordoned by");
        }
        assertThat(time.elapsed()).isBetween(ofSeconds(seconds - 5), ofSeconds(seconds));
    }
}
