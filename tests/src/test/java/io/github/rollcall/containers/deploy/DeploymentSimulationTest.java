package io.github.rollcall.containers.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.check.internal.Report;
import io.github.rollcall.containers.discovery.DrainingName;
import io.github.rollcall.containers.replica.Replica;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the real steps against {@link SimulatedHost}, while AWS's reads lag by up to 10 seconds. */
class DeploymentSimulationTest {
    enum Fault {
        KILL,
        SIGNAL,
        DOCKER_ERROR,
        THROTTLING,
        AWS_DOWN,
        NO_DEREGISTRATIONS,
        OLD_REPLICA_CRASHES,
        NEW_REPLICA_CRASHES,
        NEW_REPLICA_REJECTED
    }

    private final SimulatedHost host = new SimulatedHost(1, 2);

    @AfterEach
    void close() {
        host.close();
    }

    @ParameterizedTest
    @EnumSource
    @Tag(Tier.SLOW)
    void aFaultAtAnyStepLosesNothingAndASecondRunCompletes(Fault fault) {
        for (int seed = 0; seed < Tier.size(2, 12); seed++) {
            int step = 0;
            while (play(fault, seed, step)) {
                step++;
            }
            assertThat(step).isGreaterThan(20);
        }
    }

    /** Returns false if the deployment had fewer steps. */
    private static boolean play(Fault fault, int seed, int step) {
        try (SimulatedHost host = new SimulatedHost(seed, 1 + seed % 2)) {
            boolean isMove = seed % 3 == 1;
            String options = isMove ? "leave=api" : "";
            host.label = List.of(isMove ? "admin" : "api");
            AtomicInteger steps = new AtomicInteger();
            host.atEachStep = name -> {
                if (steps.getAndIncrement() == step) {
                    inject(fault, host);
                }
            };
            int exit = host.deploy(options);
            String story = "seed " + seed + ", step " + step + "\n" + host.log;
            if (exit == 0) {
                assertThat(host.containers)
                        .as(story)
                        .hasSize(host.count)
                        .allMatch(one -> one.release == 1 && one.state == Replica.State.READY);
            }

            host.atEachStep = name -> {};
            host.aws.heal();
            host.canRegister = true;
            host.canDeregister = true;
            assertThat(host.deploy(options)).as("%s%s", story, host.log).isZero();
            assertThat(host.containers).as(story).hasSize(host.count).allMatch(one -> one.release == 2 && one.serves());
            assertThat(host.losses).as("%s%s", story, host.log).isEmpty();
            // The failure of the only replica in service is a gap without Rollcall too.
            if (host.count > 1 || !fault.name().contains("REPLICA")) {
                assertThat(host.secondsWithoutService)
                        .as("%s%s", story, host.log)
                        .isZero();
            }
            return steps.get() > step;
        }
    }

    private static void inject(Fault fault, SimulatedHost host) {
        int release = fault == Fault.OLD_REPLICA_CRASHES ? 0 : 1;
        var victim = host.containers.stream()
                .filter(one -> one.release == release && one.state.isUp())
                .findFirst();
        switch (fault) {
            case KILL -> throw new SimulatedHost.Killed();
            case SIGNAL -> host.shutdown.request("SIGTERM");
            case DOCKER_ERROR -> throw new RollcallException(ExitCode.UNAVAILABLE, "Docker did not respond");
            case THROTTLING -> host.aws.throttle(StrictAws.ANY, Duration.ofSeconds(45));
            case AWS_DOWN -> {
                host.aws.down(Duration.ofHours(1));
                host.canRegister = false;
                host.canDeregister = false;
            }
            case NO_DEREGISTRATIONS -> host.canDeregister = false;
            case OLD_REPLICA_CRASHES, NEW_REPLICA_CRASHES -> victim.ifPresent(one -> one.state = Replica.State.STOPPED);
            case NEW_REPLICA_REJECTED -> victim.ifPresent(one -> reject(host, one));
        }
    }

    private static void reject(SimulatedHost host, SimulatedHost.Container container) {
        container.groups.forEach(group -> host.aws.ipTargetGroup(group).failHealthChecks(container.member.id()));
    }

    private void afterFirst(String step, Runnable event) {
        host.atEachStep = name -> {
            if (name.equals(step)) {
                host.atEachStep = later -> {};
                event.run();
            }
        };
    }

    private void assertDeploys(String options, int exit, Integer... remaining) {
        assertThat(host.deploy(options)).as("%s", host.log).isEqualTo(exit);
        assertThat(host.names())
                .as("%s", host.log)
                .isEqualTo(Stream.of(remaining).map(number -> "api-" + number).toList());
        assertThat(host.losses).isEmpty();
    }

    @Test
    void eachStepAndEachWaitIsLoggedOnce() {
        host.aws.lag(Duration.ZERO);

        assertDeploys("no-target", 0, 3, 4);

        assertThat(host.log.lines()).doesNotHaveDuplicates();
        assertThat(host.log)
                .containsSubsequence(
                        "creating the new replicas",
                        "--no-target has no effect",
                        "does not run the service migrate",
                        "starting the new replicas",
                        "waiting: api-3 is not healthy yet",
                        "in service; waiting 30s",
                        "withdrawing replicas=api-1,api-2",
                        "deregistered; waiting 30s",
                        "removing replica=api-1\n",
                        "deployed replicas=api-3,api-4")
                .doesNotContain("proxy");
        assertThat(host.aws.calls("DescribeTargetHealth")).hasSizeLessThan(40);
    }

    @Test
    void aRefusalStartsNothingAndKeepsAStoppedReplica() {
        host.containers.get(0).state = Replica.State.STOPPED;
        host.label = List.of("api", "admim");

        assertDeploys("", 78, 1, 2);

        assertThat(host.log)
                .contains("admim: the load balancer or hosted zone does not exist")
                .doesNotContain("starting");
    }

    @Test
    void aNetworkThatChangesDuringTheBuildStopsNothing() {
        afterFirst("create", () -> host.wouldStop = List.of("api-1"));

        assertDeploys("", 75, 1, 2);
        assertDeploys("", 78, 1, 2);

        assertThat(host.log).contains("Compose would stop api-1");
    }

    @Test
    void aMoveToAGroupThatRejectsTheReleaseIsRolledBack() {
        host.label = List.of("admin");
        host.afterStart = one -> reject(host, one);

        assertDeploys("leave=api", 75, 1, 2);

        assertThat(host.log)
                .containsSubsequence("timed out", "unhealthy (Target.", "saved the log", "new replicas were removed");
        assertThat(host.secondsWithoutService).isZero();
    }

    @Test
    void aCrashDuringTheOverlapIsRolledBackBeforeAnOldReplicaIsWithdrawn() {
        host.time.after(Duration.ofSeconds(38), () -> host.containers.get(3).state = Replica.State.RESTARTING);

        assertDeploys("", 75, 1, 2);

        assertThat(host.log)
                .containsSubsequence("in service;", "saved the log of api-4", "withdrawing replicas=api-3\n");
    }

    @Test
    void aFailedDeregistrationKeepsAllReplicas() {
        host.canDeregister = false;

        assertDeploys("", 75, 1, 2, 3, 4);

        assertThat(host.log)
                .contains("etcd-presence is running", "--min-members", "--policy", "run the command again\n");
    }

    @Test
    void aRejectionDuringTheDrainRestoresTheOldReplicasWithoutATimeout() {
        afterFirst("rename", () -> reject(host, host.containers.get(3)));

        assertDeploys("", 75, 1, 2, 3, 4);

        assertThat(host.log).contains("10.0.0.4:8080 is unhealthy").doesNotContain("timed out");
    }

    @Test
    void aLimitOfOneRemovalPerChangeHoldsNothingBack() {
        host.maxRemovals = 1;

        assertDeploys("", 0, 3, 4);
    }

    @Test
    void aCrashDuringTheRemovalIsAFailure() {
        afterFirst("remove", () -> host.containers.get(2).state = Replica.State.STOPPED);

        assertDeploys("adopt", 75, 3, 4);

        assertThat(host.log).contains("saved the log of api-4", "write it again");
    }

    @Test
    void aSlowStartIsToldToRaiseTheTimeout() {
        host.afterStart = one -> host.atEachStep = step -> host.containers.stream()
                .filter(other -> other.release == 1)
                .forEach(other -> other.state = Replica.State.STARTING);
        host.canRegister = false;

        assertDeploys("", 75, 1, 2);

        assertThat(host.log)
                .contains("is not healthy yet; if the service needs more time to start, raise --timeout")
                .doesNotContain("--instance-id");
    }

    @Test
    void theCheckGivesTheWarningsOfTheRealRunAndChangesNothing() {
        host.aws.ipTargetGroup("api").protocol("TCP").deregistrationDelay(Duration.ofSeconds(40));
        host.create(3);
        List<String> steps = new ArrayList<>();
        host.atEachStep = steps::add;

        Report report = host.check("no-target linger=30");

        assertThat(report.exit()).isZero();
        assertThat(steps).containsOnly("read", "preview");
        assertThat(host.names()).containsExactly("api-1", "api-2", "api-3");
        assertThat(report.table()).contains("give --linger 150s", "longer than --linger 30s are cut off");
        assertDeploys("no-target linger=30", 0, 4, 5);
        assertThat(report.rows())
                .filteredOn(row -> row.finding().result() == Finding.Result.WARNING)
                .hasSize(4)
                .allSatisfy(row -> assertThat(host.log.contains(row.finding().detail()))
                        .isNotEqualTo(row.check().equals("deregistration delay")));
    }

    @ParameterizedTest
    @CsvSource({"HTTP, '', 30", "TCP, '', 150", "TCP, linger=40, 40", "TCP, unverified=api, 30"})
    void theTargetDecidesTheLinger(String protocol, String options, int seconds) {
        host.aws.ipTargetGroup("api").protocol(protocol);

        assertThat(host.deploy(options)).as(host.log).isZero();

        assertThat(host.log)
                .containsPattern("these replicas .*; waiting " + Durations.format(Duration.ofSeconds(seconds)) + "\\b");
        assertThat(host.log.contains("give --linger")).isEqualTo(options.startsWith("linger"));
    }

    @Test
    void aDeniedDelayIsNotChecked() {
        assertThat(host.check("").table()).contains("fits into --linger 30s").doesNotContain("150s");
        host.aws.deny("DescribeTargetGroupAttributes");

        Report report = host.check("");

        assertThat(report.exit()).isZero();
        assertThat(report.table()).containsPattern("deregistration delay +not checked");
    }

    @Test
    void aCheckThatCannotPassLeavesNoReplica() {
        host.isLocked = true;
        assertThat(host.check("").exit()).isEqualTo(69);
        host.isLocked = false;
        afterFirst("preview", () -> host.shutdown.request("SIGINT"));
        assertThat(host.check("").exit()).isEqualTo(69);
        host.label = List.of("admim");
        assertThat(host.check("").exit()).isEqualTo(78);
        host.hasImage = false;
        assertThat(host.check("").exit()).isEqualTo(78);

        assertThat(host.names()).containsExactly("api-1", "api-2");
    }

    @ParameterizedTest
    @CsvSource({
        "true, true, false, false",
        "true, false, true, true",
        "false, true, false, true",
        "false, false, true, true",
        "false, false, false, false"
    })
    void aClientIsNamedIfItIsAProxyOrExpectsARestart(
            boolean hasTarget, boolean isAnnounced, boolean expectsRestart, boolean isNamed) {
        if (!hasTarget) {
            host.label = List.of();
            host.containers.clear();
            host.create(2);
            host.start(2);
        }
        host.clients = List.of(new ServiceHost.Client("front", isAnnounced, expectsRestart));

        Report report = host.check("no-target");

        assertThat(report.exit()).isZero();
        assertThat(report.table().contains("the service front depends")).isEqualTo(isNamed);
    }

    @Test
    void aReplicaThatComposeUpIsRecreatingIsNotRemoved() {
        // Compose creates the successor first, and starts it only after the old replica has stopped.
        Runnable recreate = () -> {
            SimulatedHost.Container successor = host.new Container();
            successor.composeNumber = 1;
            successor.name = "successor";
            host.containers.add(successor);
        };
        afterFirst("create", recreate);

        assertThat(host.deploy("")).isEqualTo(75);

        assertThat(host.names()).containsExactly("api-1", "api-2", "successor");
    }

    @Test
    void aSignalStartsNoReplicaAndRemovesNoneThatRuns() {
        afterFirst("create", () -> host.shutdown.request("SIGINT"));
        assertDeploys("", 75, 1, 2);

        afterFirst("start", () -> host.shutdown.request("SIGINT"));
        assertDeploys("", 75, 1, 2, 5, 6);
        assertThat(host.log).contains("interrupted", "all replicas were kept");
    }

    @Test
    void aSignalDuringTheLastReadingRemovesNoReplica() {
        List<String> steps = new ArrayList<>();
        try (SimulatedHost twin = new SimulatedHost(1, 2)) {
            twin.atEachStep = steps::add;
            assertThat(twin.deploy("")).isZero();
        }
        AtomicInteger stepsBeforeRemoval = new AtomicInteger(steps.indexOf("remove"));
        host.atEachStep = step -> {
            if (stepsBeforeRemoval.decrementAndGet() == 0) {
                host.shutdown.request("SIGINT");
            }
        };

        assertDeploys("", 75, 1, 2, 3, 4);

        assertThat(host.log).containsSubsequence("deregistered; waiting", "interrupted");
    }

    @Test
    void nothingIsCreatedUntilAnotherDeploymentHasEnded() {
        host.isLocked = true;
        assertDeploys("", 75, 1, 2);
        assertThat(host.log).contains("timed out: busy").doesNotContain("creating");

        host.time.after(Duration.ofMinutes(1), () -> host.isLocked = false);
        assertDeploys("", 0, 3, 4);
        assertThat(host.log).containsSubsequence("waiting: busy", "creating the new replicas count=2");
    }

    @Test
    void aRollbackAnnouncesAReplicaThatAnEarlierRunHadWithdrawn() {
        host.containers.get(0).name += DrainingName.SUFFIX;
        host.settle();
        host.afterStart = one -> reject(host, one);

        assertDeploys("", 75, 1, 2);

        host.settle();
        assertThat(host.containers).allMatch(SimulatedHost.Container::serves);
    }

    @Test
    void aRollbackThatCannotDeregisterKeepsAllReplicasWithTheirNames() {
        host.canDeregister = false;
        host.afterStart = one -> reject(host, one);

        assertDeploys("", 75, 1, 2, 3, 4);

        assertThat(host.log)
                .containsSubsequence(
                        "withdrawing replicas=api-3,api-4", "cannot roll back", "all remaining replicas were kept");
    }

    @Test
    void aWaitOutlastsATimeoutOfDocker() {
        host.time.after(Duration.ofSeconds(20), () -> afterFirst("read", () -> inject(Fault.DOCKER_ERROR, host)));

        assertDeploys("", 0, 3, 4);

        assertThat(host.log).contains("waiting: Docker did not respond");
    }

    @Test
    void intermittentThrottlingDoesNotRestartThePauses() {
        AtomicInteger calls = new AtomicInteger();
        afterFirst("start", () -> host.aws.fail(request -> calls.incrementAndGet() % 5 == 0, "Throttling"));

        assertDeploys("", 0, 3, 4);
    }

    @Test
    void anOutageIsPolledSlowlyAndKeepsAllReplicas() {
        afterFirst("start", () -> host.aws.down(Duration.ofHours(1)));

        assertDeploys("", 75, 1, 2, 3, 4);

        assertThat(host.log).contains("may be needed");
        assertThat(host.aws.calls(StrictAws.ANY)).hasSizeLessThan(30);
    }

    @Test
    void aServiceThatIsDownCanBeRepairedAfterAFailedRepair() {
        host.containers.forEach(one -> one.state = Replica.State.STOPPED);
        host.afterStart = one -> one.state = Replica.State.STOPPED;
        assertDeploys("", 75, 3, 4);
        assertThat(host.log).contains("because the service has no others");

        host.afterStart = one -> {};
        assertDeploys("", 0, 5, 6);
    }

    @Test
    void aRenamedReplicaThatServesIsNotWithdrawnForAnUnverifiedRelease() {
        host.containers.forEach(one -> one.name += DrainingName.SUFFIX);
        host.afterStart = one -> reject(host, one);

        assertDeploys("", 75, 1, 2);

        assertThat(host.secondsWithoutService).isZero();
    }

    @Test
    void aRollbackKeepsAReplicaThatAnotherClientHasStarted() {
        host.time.after(Duration.ofSeconds(20), () -> {
            host.create(5);
            host.start(5);
            host.containers.remove(2);
        });

        assertDeploys("", 75, 1, 2, 5);
    }

    @Test
    void anUnverifiedTargetIsNeitherReadNorReportedAsInService() {
        assertThat(host.deploy("unverified=api")).isZero();

        assertThat(host.aws.calls(StrictAws.ANY)).isEmpty();
        assertThat(host.log).doesNotContain("in service", "deregistered");
    }
}
