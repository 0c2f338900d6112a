package io.github.rollcall.clustercron;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.clustercron.command.RunResult;
import io.github.rollcall.clustercron.coordination.CoordinatedRun;
import io.github.rollcall.clustercron.coordination.CoordinatedRun.Turn;
import io.github.rollcall.clustercron.coordination.JobPlan;
import io.github.rollcall.clustercron.coordination.JobStore;
import io.github.rollcall.clustercron.coordination.RunningJobs;
import io.github.rollcall.clustercron.history.Expectation;
import io.github.rollcall.clustercron.history.JobState;
import io.github.rollcall.clustercron.history.Recording;
import io.github.rollcall.clustercron.history.RunIdentity;
import io.github.rollcall.clustercron.slot.CronSlot;
import io.github.rollcall.clustercron.slot.Slot;
import io.github.rollcall.clustercron.slot.SlotLength;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.script.internal.ClusterJobs;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.internal.Timeline;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What every store must do. Each store has a subclass. */
abstract class StoreContract {
    static final String ONCE = "--job report --slot 438000h";
    static final RunResult SUCCESS = new RunResult(0, 1, Duration.ZERO, "");
    static final Recording PLAIN = new Recording(new Expectation.Unchanged(), Optional.empty());

    final Workers group = Workers.shared();

    @TempDir
    Path folder;

    /** Returns the value of {@code --store}. */
    abstract String name();

    /** Points the tool at the store. */
    abstract InProcess withStore(InProcess tool);

    abstract URI awsUrl();

    abstract JobStore store();

    abstract ClusterJobs scripting(String instance);

    /** Loses the response to the next request that claims a slot. */
    abstract void loseClaimResponse();

    /** Plans a fault for one of the next requests. */
    abstract void injectFault(Random random);

    AwsClients aws() {
        AwsClients.Settings settings = new AwsClients.Settings(Moto.REGION, awsUrl(), Duration.ofSeconds(30), 1);
        return new AwsClients(settings, new InstanceMetadataClient(System.getenv()), Map.of());
    }

    static InstanceIdentity identity(String instance) {
        return new InstanceIdentity(instance, null, Moto.REGION, null);
    }

    InProcess tool(String node, String options, String... command) {
        return withStore(Workers.on(node, awsUrl()))
                .args(options.split(" "))
                .args("asg", group.name())
                .args(command);
    }

    Run job(String options, String script) {
        return tool(group.master(), options, "sh", "-c", "cd " + folder + "; " + script)
                .run();
    }

    Run control(String... args) {
        return withStore(InProcess.script("ClusterCron"))
                .args(args)
                .args("--aws-timeout=30s", "--endpoint-url", awsUrl().toString())
                .run();
    }

    @Test
    void aJobRunsOncePerSlotWithItsRetriesAndOutput() {
        Run first = job(ONCE + " --retries 1 --retry-delay 0 --keep-output", "echo try; exit 3");

        assertThat(first.exit()).isEqualTo(3);
        assertThat(first.err())
                .contains("retrying")
                .endsWith("clustercron: error: 'sh' exited with 3 after 2 attempts\n");
        assertThat(job(ONCE, "true").exit()).isEqualTo(1);
        assertThat(control("jobs").exit()).isEqualTo(2);
        assertThat(control("history", "report").out())
                .containsPattern("2 +3 +failed")
                .endsWith(":\n  try\n  try\n");
    }

    @Test
    void aChangedSlotDoesNotRepeatTheSameCommand() {
        assertThat(job(ONCE, "true").exit()).isZero();
        assertThat(job("--job report", "exit 5").exit()).as("a run by hand").isEqualTo(5);

        assertThat(job("--job report --slot 438001h", "true").exit()).isEqualTo(1);
        assertThat(job(ONCE + " --time-zone Asia/Tokyo", "true").exit()).isEqualTo(1);
        assertThat(store().job("report").status().orElseThrow().runs()).hasSize(2);

        assertThat(job("--job report --slot 438002h", "exit 7").exit())
                .as("another command that shares the name")
                .isEqualTo(7);
    }

    @Test
    void aChangedZoneDoesNotRepeatTheSlotWithAnotherCommand() {
        assertThat(job(ONCE, "true").exit()).isZero();

        assertThat(job(ONCE + " --time-zone Asia/Tokyo", "exit 7").exit()).isOne();
    }

    @Test
    void aManualRunNeedsNeitherTheMasterNorTheSlot() {
        InProcess manual = tool(group.other(), "--now " + ONCE, "sh", "-c", "exit 7");

        assertThat(manual.run().exit()).isEqualTo(7);
        assertThat(job(ONCE, "true").exit()).as("the slot is free").isZero();
        assertThat(manual.run().exit()).as("the slot is taken").isEqualTo(7);

        assertThat(control("history", "report").out().lines().skip(1).map(row -> row.replaceFirst(".* ", "")))
                .containsExactly("yes", "-", "yes");
        assertThat(control("history", "report", "--json").out()).contains("\"manual\": true", "\"manual\": false");
    }

    @Test
    void aManualRunFailsIfTheJobIsLockedOrPaused() {
        InProcess manual = tool(group.other(), "--now --no-overlap --skip-exit-code 0 " + ONCE, "true");
        JobStore.Lock lock = store().lock(RunIdentity.create("report", "i-1"));
        assertThat(lock.acquire()).isTrue();
        Run locked = manual.run();
        lock.release();
        control("pause", "--new", "report");
        Run paused = manual.run();

        assertThat(List.of(locked.exit(), paused.exit())).containsOnly(75);
        assertThat(locked.err()).contains("an earlier run is still going");
        assertThat(paused.err()).contains("the job is paused");
        control("resume", "report");
        assertThat(manual.run().exit()).isZero();
    }

    @Test
    void theListShowsTheSlotTheAgesAndThePause() {
        assertThat(control("jobs", "--json").err()).contains("no job is recorded");
        job(ONCE, "true");

        assertThat(control("pause", "report", "--reason", "moving\nthe database")
                        .exit())
                .isZero();
        assertThat(control("pause", "report", "--reason", "another").err()).contains("already paused");

        assertThat(control("jobs").out())
                .containsPattern("paused +18250d +\\d+[sm] +\\d+[sm] +by \\S+ at 2\\S+Z: moving.+the database\n")
                .hasLineCount(2);
        assertThat(control("jobs", "--json").out())
                .contains("\"slot\": \"18250d\"", "\"reason\": \"moving\\nthe database\"")
                .containsPattern("\"lastRunAgeSeconds\": \\d")
                .containsPattern("\"lastSuccessAgeSeconds\": \\d");
    }

    @Test
    void aRunThatTimedOutCountsAsTheGivenExitCode() {
        String options = "--job report --timeout-exit-code 99 --timeout ";
        assertThat(job(options + "1h", "true").exit()).isZero();
        assertThat(control("history", "report").err()).doesNotContain("timed out");

        assertThat(job(options + "500ms", "trap 'exit 0' TERM; sleep 600 & wait")
                        .exit())
                .isEqualTo(99);

        assertThat(control("jobs").exit()).isEqualTo(2);
        Run history = control("history", "report");
        assertThat(history.out()).containsPattern("99 +failed").hasLineCount(3);
        assertThat(history.err()).containsOnlyOnce("timed out");
        assertThat(control("history", "report", "--json").out()).containsOnlyOnce("\"timedOut\": true");
    }

    @Test
    void aClaimWhoseResponseIsLostStillRunsTheJob() {
        loseClaimResponse();

        assertThat(job(ONCE, "exit 7").exit()).isEqualTo(7);
        assertThat(job(ONCE, "true").exit()).isEqualTo(1);
    }

    @Test
    void aStandbyTakesASlotThatTheMasterHasReleased() {
        assertThat(tool(group.master(), ONCE, "no-such-command").run().exit()).isEqualTo(127);

        assertThat(tool(group.other(), ONCE + " --grace 1s", "true").run().exit())
                .isZero();
        assertThat(job(ONCE, "true").exit()).isEqualTo(1);
    }

    @Test
    void aPauseNamesTheRunsThatAreStillGoing() {
        Instant start = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        List<JobStore.Recorder> runs = Stream.of("i-1", "i-2")
                .map(node -> store().recorder(RunIdentity.create("report", node), start, Optional.empty(), PLAIN))
                .toList();
        runs.forEach(JobStore.Recorder::confirmAlive);

        Run during = control("pause", "report");
        RunningJobs running = RunningJobs.read(store());
        runs.forEach(run -> run.recordEnd(SUCCESS));
        Run after = control("pause", "report");

        assertThat(during.exit()).isZero();
        assertThat(during.out()).isEqualTo("paused report\n");
        assertThat(during.err())
                .contains("'report' is running on i-1 since " + start, "'report' is running on i-2 since " + start);
        assertThat(running.on("i-2")).map(RunningJobs.Run::job).containsExactly("report");
        assertThat(after.err()).isEmpty();
    }

    @Test
    void aJobCanBePausedResumedAndForgotten() {
        for (String name : List.of("a/b %2E ü+", "..")) {
            InProcess job = withStore(Workers.on(group.master(), awsUrl()))
                    .args("--job", name, "--slot=1mo", "--time-zone=Europe/Berlin", "asg", "self", "true");
            assertThat(control("pause", "--new", name).exit()).isZero();
            assertThat(job.run().exit()).isEqualTo(1);
            assertThat(control("jobs").out()).contains(name, "paused");

            assertThat(control("resume", name).out()).startsWith("resumed");
            assertThat(job.run().exit()).isZero();

            assertThat(control("forget", name).exit()).isZero();
            assertThat(control("history", name).exit()).isEqualTo(78);
            assertThat(store().jobs().found()).isEmpty();
        }
    }

    @Test
    void aRunByHandKeepsTheExpectation() {
        job("--job report --expect-every 1ms", "true");
        job("--job report", "true");
        await().until(() -> store().job("report").state(Instant.now()) == JobState.OVERDUE);

        job("--job report --expect-every none", "true");
        assertThat(store().job("report").state(Instant.now().plusSeconds(60))).isEqualTo(JobState.OK);
    }

    /** Two versions of the time zone rules put the start of the same local day one hour apart. */
    @Test
    void nodesWithDifferentZoneRulesShareASlot() {
        Slot ours = Slot.at(Instant.now(), "report", SlotLength.parse("1d"), ZoneId.of("America/Vancouver"));
        CronSlot shifted =
                new CronSlot("report", ours.span().length(), ours.span().begin().plusSeconds(3_600));
        Slot theirs = new Slot(shifted, ours.localName());

        assertThat(run(store(), ours, "i-1", () -> SUCCESS)).isPresent();

        assertThat(store().holderOf(theirs)).isPresent();
        assertThat(store().claim(theirs, RunIdentity.create("report", "i-2"))
                        .take()
                        .orElseThrow())
                .contains("i-1");
    }

    @Test
    void aScriptRunsABlockOnceAndListsItsFailure() {
        Duration slot = Duration.ofDays(18_250);
        Runnable fails = () -> {
            throw new IllegalStateException("broken");
        };
        ClusterJobs master = scripting(group.master());
        assertThat(scripting(group.other()).election("asg/self").master()).isEqualTo(group.master());

        assertThat(scripting(group.other()).runOnce("asg/self", name(), "report", slot, fails))
                .isFalse();
        assertThatThrownBy(() -> master.runOnce("asg/self", name(), "report", slot, fails))
                .hasMessage("broken");
        assertThat(master.runOnce("asg/self", name(), "report", slot, fails)).isFalse();
        assertThat(master.runOnce("asg/self", name(), "other", slot, () -> {})).isTrue();

        assertThat(master.failedJobs(name()))
                .singleElement()
                .asString()
                .contains("report", "failed", group.master(), "70");
    }

    /** Five nodes all believe that they are the master, while requests and responses are lost. Some cannot start the command. */
    @Test
    void noSlotRunsTwiceAndNoneIsMissed() throws Exception {
        long seed = Long.getLong("rollcall.seed", System.nanoTime());
        Random random = new Random(seed);
        JobStore store = store();
        ExecutorService nodes = Executors.newFixedThreadPool(5);
        try {
            for (int round = 0; round < Tier.size(8, 200); round++) {
                CronSlot span =
                        new CronSlot("report", Duration.ofDays(1), Instant.now().plusSeconds(round));
                Slot slot = new Slot(span, Optional.empty());
                AtomicInteger runs = new AtomicInteger();
                Supplier<RunResult> command = () -> {
                    runs.incrementAndGet();
                    return SUCCESS;
                };
                IntStream.range(0, random.nextInt(3)).forEach(i -> injectFault(random));
                AtomicBoolean wasReleased = new AtomicBoolean();
                Supplier<RunResult> missing = () -> {
                    wasReleased.set(true);
                    return RunResult.notStarted(127);
                };
                List<Callable<?>> starts = new ArrayList<>();
                for (int node = 0; node < 5; node++) {
                    Supplier<RunResult> own = random.nextInt(5) == 0 ? missing : command;
                    String instance = "i-" + node;
                    starts.add(() -> run(store, slot, instance, own));
                }
                for (Future<?> start : starts.stream().map(nodes::submit).toList()) {
                    start.get();
                }
                assertThat(runs.get()).as("seed %d, round %d", seed, round).isBetween(wasReleased.get() ? 0 : 1, 1);

                // A later start catches up a slot that was released, and no other slot.
                run(store, slot, "i-late", command);
                assertThat(runs).as("seed %d, round %d", seed, round).hasValue(1);
            }
        } finally {
            nodes.shutdownNow();
        }
    }

    static Optional<RunResult> run(JobStore store, Slot slot, String instance, Supplier<RunResult> command) {
        JobPlan plan = new JobPlan(slot.job(), Optional.of(slot), false, PLAIN);
        return new CoordinatedRun(store, plan, instance, Shutdown.byCode(), Timeline.system())
                .run(Turn.NOW, mayRetry -> command.get());
    }
}
