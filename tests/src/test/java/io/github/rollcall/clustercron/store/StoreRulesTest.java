package io.github.rollcall.clustercron.store;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.aws.internal.s3.Encryption;
import io.github.rollcall.aws.internal.s3.S3Bucket;
import io.github.rollcall.aws.internal.s3.S3Options;
import io.github.rollcall.clustercron.command.RunResult;
import io.github.rollcall.clustercron.coordination.CoordinatedRun;
import io.github.rollcall.clustercron.coordination.CoordinatedRun.Turn;
import io.github.rollcall.clustercron.coordination.JobPlan;
import io.github.rollcall.clustercron.coordination.JobStore;
import io.github.rollcall.clustercron.coordination.RunReporter;
import io.github.rollcall.clustercron.coordination.Skip;
import io.github.rollcall.clustercron.history.Expectation;
import io.github.rollcall.clustercron.history.JobMetrics;
import io.github.rollcall.clustercron.history.JobState;
import io.github.rollcall.clustercron.history.Recording;
import io.github.rollcall.clustercron.history.RunIdentity;
import io.github.rollcall.clustercron.history.Trigger;
import io.github.rollcall.clustercron.slot.Slot;
import io.github.rollcall.clustercron.slot.SlotLength;
import io.github.rollcall.clustercron.slot.SlotShift;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.MemoryBucket;
import io.github.rollcall.harness.MemoryEtcd;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs one table of cases against both stores, on a simulated clock and without a server. {@code StoreContract} uses real servers. */
class StoreRulesTest {
    private static final String JOB = "report";
    private static final RunResult SUCCESS = new RunResult(0, 1, ZERO, "");

    abstract static class Cases {
        final Simulation time = new Simulation(1);
        final Simulation.Host clock = time.host();
        final List<String> ran = new ArrayList<>();
        volatile boolean isDown;
        JobStore store;

        @AfterEach
        void stopNodes() {
            time.close();
        }

        private Optional<RunResult> run(
                Simulation.Host host,
                String node,
                String slot,
                Turn turn,
                Function<BooleanSupplier, RunResult> command) {
            Optional<Slot> current = Optional.ofNullable(slot)
                    .map(length -> Slot.at(clock.instant(), JOB, SlotLength.parse(length), ZoneOffset.UTC));
            JobPlan plan =
                    new JobPlan(JOB, current, false, new Recording(new Expectation.Unchanged(), Optional.empty()));
            return new CoordinatedRun(store, plan, node, host.shutdown(), host).run(turn, mayRetry -> {
                ran.add(node);
                return command.apply(mayRetry);
            });
        }

        Optional<RunResult> run(String node, Turn turn, Function<BooleanSupplier, RunResult> command) {
            return run(time.host(), node, "1h", turn, command);
        }

        Optional<RunResult> run(String node) {
            return run(node, Turn.NOW, mayRetry -> SUCCESS);
        }

        /** Starts a run in the background, and returns its node. */
        Simulation.Host start(String slot, Duration length) {
            Simulation.Host host = time.host();
            host.start(
                    "job",
                    () -> run(host, "i-1", slot, Turn.NOW, mayRetry -> {
                        host.await(length);
                        return SUCCESS;
                    }));
            time.sleep(ofSeconds(1));
            return host;
        }

        JobState state() {
            return store.job(JOB).state(clock.instant());
        }

        @Test
        void aSlotRunsOnceAndTheNextSlotIsFree() {
            run("i-1");
            run("i-2");
            time.sleep(ofMinutes(60));
            run("i-3");

            assertThat(ran).containsExactly("i-1", "i-3");
        }

        private Slot hourAt(Instant start) {
            return Slot.at(start, JOB, SlotLength.parse("1h"), ZoneOffset.UTC);
        }

        private CoordinatedRun run(String node, Trigger trigger, Optional<SlotShift> shift) {
            Recording recording = new Recording(
                    new Expectation.Unchanged(), Optional.empty(), trigger, Optional.of(SlotLength.parse("1h")));
            JobPlan plan =
                    new JobPlan(JOB, Optional.of(hourAt(clock.instant())), false, recording, Optional.empty(), shift);
            Simulation.Host host = time.host();
            CoordinatedRun run = new CoordinatedRun(store, plan, node, host.shutdown(), host);
            var _ = run.run(Turn.NOW, _ -> {
                ran.add(node);
                return SUCCESS;
            });
            return run;
        }

        @ParameterizedTest
        @CsvSource({"SCHEDULE, 60, true", "SCHEDULE, 0, false", "TERMINAL, 60, false"})
        void aTypedLineIsRefusedOnlyForTheFreeSlotOfAScheduledJob(Trigger first, int minutesLater, boolean isRefused) {
            run("i-1", first, Optional.empty());
            time.sleep(ofMinutes(minutesLater));

            CoordinatedRun typed = run("i-2", Trigger.TERMINAL, Optional.empty());

            assertThat(ran.contains("i-2")).isEqualTo(first == Trigger.TERMINAL);
            assertThat(!ran.contains("i-2") && typed.skip() == Skip.SLOT_IS_SCHEDULED)
                    .isEqualTo(isRefused);
        }

        @ParameterizedTest
        @CsvSource({"1, true", "-1, false"})
        void aMovedStartTakesTheNextSlotOnlyIfThePreviousRunTookThisOne(int daysAfterTheClaim, boolean runs) {
            // A claim has the time of the real clock.
            LocalDateTime previousStart = LocalDateTime.now(ZoneOffset.UTC).plusDays(daysAfterTheClaim);
            run("i-1");
            time.sleep(ofMinutes(50));
            Slot next = hourAt(hourAt(clock.instant()).end());

            run("i-2", Trigger.SCHEDULE, Optional.of(new SlotShift(next, ZoneOffset.UTC, previousStart)));

            assertThat(ran.contains("i-2")).isEqualTo(runs);
        }

        @Test
        void aNodeThatLosesTheClaimAfterSeeingAFreeSlotRunsNothing() {
            Turn overtaken = new Turn(clock.instant(), () -> run("i-winner").isPresent());

            run("i-loser", overtaken, mayRetry -> SUCCESS);
            run("i-late");

            assertThat(ran).containsExactly("i-winner");
        }

        Slot slot(String zone) {
            return Slot.at(clock.instant(), JOB, SlotLength.parse("1d"), ZoneId.of(zone));
        }

        JobStore.Claim claim(String node, String zone) {
            return store.claim(slot(zone), RunIdentity.create(JOB, node));
        }

        @ParameterizedTest
        @CsvSource({"UTC", "Europe/Berlin"})
        void aClaimCanBeRepeatedAndFreesOnlyItsOwnSlot(String zone) {
            JobStore.Claim first = claim("i-1", zone);
            JobStore.Claim second = claim("i-2", zone);
            assertThat(first.take()).isEmpty();
            assertThat(first.take()).as("after a lost response").isEmpty();
            second.release();
            assertThat(second.take()).get().asString().contains("i-1");
            second.recordEnd(SUCCESS);
            second.release();
            assertThat(store.holderOf(slot(zone))).get().asString().contains("i-1");
            first.release();
            assertThat(store.holderOf(slot(zone))).isEmpty();
        }

        @Test
        void aPausedJobDoesNotRunAndLeavesItsSlotFree() {
            store.pause(JOB, "{}");
            run("i-1");
            store.resume(JOB);
            run("i-2");

            assertThat(ran).containsExactly("i-2");
        }

        @Test
        void aPauseDuringTheGracePeriodStopsAStandby() {
            time.after(ofSeconds(5), () -> store.pause(JOB, "{}"));

            assertThat(run("i-2", new Turn(clock.instant().plusSeconds(10), () -> true), mayRetry -> SUCCESS))
                    .isEmpty();
        }

        @Test
        void aPauseDuringARunStopsItsRetries() {
            List<Boolean> allowed = new ArrayList<>();
            run("i-1", Turn.NOW, mayRetry -> {
                allowed.add(mayRetry.getAsBoolean());
                store.pause(JOB, "{}");
                allowed.add(mayRetry.getAsBoolean());
                return SUCCESS;
            });

            assertThat(allowed).containsExactly(true, false);
        }

        @Test
        void aStandbyRunsOnlyAfterTheGracePeriodAndOnlyIfItIsEligible() {
            run("i-2", new Turn(clock.instant().plusSeconds(10), () -> false), mayRetry -> SUCCESS);
            run("i-3", new Turn(clock.instant().plusSeconds(10), () -> true), mayRetry -> SUCCESS);

            assertThat(ran).containsExactly("i-3");
            assertThat(time.elapsed()).isEqualTo(ofSeconds(20));
        }

        @ParameterizedTest(name = "{0} attempts")
        @CsvSource({"0, true", "1, false"})
        void aSlotIsReleasedOnlyIfTheCommandDidNotStart(int attempts, boolean isFree) {
            run("i-1", Turn.NOW, mayRetry -> new RunResult(127, attempts, ZERO, ""));

            assertThat(state()).isEqualTo(JobState.FAILED);
            assertThat(run("i-2").isPresent()).isEqualTo(isFree);
        }

        @ParameterizedTest(name = "a command of {0} s")
        @CsvSource({"0, 0", "600, 10"})
        void aStandbyExitsImmediatelyOnlyIfTheRunHasEnded(int length, int wait) {
            start("1h", ofSeconds(length));

            assertThat(run("i-2", new Turn(clock.instant().plusSeconds(60), () -> true), mayRetry -> SUCCESS))
                    .isEmpty();
            assertThat(time.elapsed()).isEqualTo(ofSeconds(1 + wait));
        }

        @Test
        void aStandbyTakesNoSlotUntilTheEarlierRunIsOverOrLost() {
            Simulation.Host master = start("1h", Duration.ofHours(10));
            time.sleep(ofMinutes(60));

            run("i-2", new Turn(clock.instant().plusSeconds(60), () -> true), mayRetry -> SUCCESS);
            master.kill();
            time.sleep(ofMinutes(2));
            run("i-3", new Turn(clock.instant().plusSeconds(60), () -> true), mayRetry -> SUCCESS);

            assertThat(ran).containsExactly("i-1", "i-3");
        }

        private CoordinatedRun handOver(boolean isExclusive) {
            Recording recording = new Recording(new Expectation.Unchanged(), Optional.empty());
            JobPlan plan = new JobPlan(JOB, Optional.of(hourAt(clock.instant())), isExclusive, recording);
            CoordinatedRun master = new CoordinatedRun(store, plan, "i-1", clock.shutdown(), clock);
            assertThat(master.run(Turn.nowWithGrace(() -> false), _ -> SUCCESS)).isEmpty();
            master.handOver();
            return master;
        }

        @ParameterizedTest
        @CsvSource({"false, i-1 i-2", "true, i-1"})
        void aHandoverLetsOneStandbyRunBesideAnEarlierRunInThatSlot(boolean isExclusive, String expected) {
            start("1h", Duration.ofHours(10));
            time.sleep(ofMinutes(60));

            CoordinatedRun master = handOver(isExclusive);
            assertThat(master.staysUnusedUntil(clock.instant().plusSeconds(5)))
                    .as("the master warns if no standby runs")
                    .isEqualTo(!isExclusive);
            run("i-2", new Turn(clock.instant().plusSeconds(60), () -> true), _ -> SUCCESS);
            run("i-3", new Turn(clock.instant().plusSeconds(60), () -> true), _ -> SUCCESS);
            time.sleep(ofMinutes(60));
            run("i-4", new Turn(clock.instant().plusSeconds(60), () -> true), _ -> SUCCESS);

            assertThat(String.join(" ", ran)).isEqualTo(expected);
        }

        @Test
        void aNodeThatCannotReachTheStoreRunsNothing() {
            Turn beforeOutage = new Turn(clock.instant(), () -> {
                isDown = true;
                return true;
            });

            assertThatThrownBy(() -> run("i-1", beforeOutage, mayRetry -> SUCCESS))
                    .isInstanceOf(RollcallException.class);
            assertThat(ran).isEmpty();
        }

        @ParameterizedTest(name = "slot {0}, killed after {1} s")
        @CsvSource({"1mo, 0", "1h, 58", "1h, 61", "1m, 200", ", 0", ", 200"})
        void aDeadRunIsLostWithinTwoMinutes(String slot, int seconds) {
            Simulation.Host node = start(slot, Duration.ofDays(40));
            time.sleep(ofSeconds(seconds));
            assertThat(state()).isEqualTo(JobState.RUNNING);

            node.kill();
            time.sleep(ofMinutes(2));

            assertThat(state()).isEqualTo(JobState.LOST);
        }

        @Test
        void aLostRunIsReportedAfterLaterRunsHaveSucceeded() {
            String metric = "rollcall_cron_last_lost_run_timestamp_seconds{";
            start("1m", ofMinutes(3));
            time.sleep(ofMinutes(1));
            long started = clock.instant().getEpochSecond();
            Simulation.Host node = start("1m", ofMinutes(30));
            run(time.host(), "i-2", null, Turn.NOW, mayRetry -> SUCCESS);
            time.sleep(ofMinutes(5));
            assertThat(metrics()).as("one run has ended, and one is alive").doesNotContain(metric);

            node.kill();
            time.sleep(ofMinutes(2));
            run(time.host(), "i-2", null, Turn.NOW, mayRetry -> SUCCESS);

            assertThat(state()).isEqualTo(JobState.OK);
            assertThat(metrics()).contains(metric + "cron_job=\"report\"} " + started);
        }

        private String metrics() {
            return JobMetrics.of(store.jobs().found(), clock.instant());
        }

        @Test
        void aLivingRunIsNeverLostAndItsEndIsFinal() {
            start("1m", ofMinutes(5));
            for (int i = 0; i < 29; i++) {
                time.sleep(ofSeconds(10));
                assertThat(state()).as("after %s", time.elapsed()).isEqualTo(JobState.RUNNING);
            }

            time.sleep(ofMinutes(5));
            assertThat(state()).isEqualTo(JobState.OK);
        }

        @Test
        void aRunIsAliveAgainSoonAfterAnOutage() {
            start("1h", ofMinutes(30));
            isDown = true;
            time.sleep(ofMinutes(3));
            isDown = false;
            time.sleep(ofSeconds(6));

            assertThat(state()).isEqualTo(JobState.RUNNING);
        }

        @Test
        void aStartThatFailedIsRecordedInTheBackground() {
            Recording recording = new Recording(new Expectation.Unchanged(), Optional.empty());
            RunIdentity run = RunIdentity.create(JOB, "i-1");
            isDown = true;
            new RunReporter(store.recorder(run, clock.instant(), Optional.empty(), recording), clock).started();
            isDown = false;
            time.sleep(ofSeconds(6));

            assertThat(state()).isEqualTo(JobState.RUNNING);
        }

        @Test
        void aHeartbeatDoesNotBringAForgottenJobBack() {
            start("1h", ofMinutes(2));
            store.forget(JOB);
            time.sleep(ofMinutes(3));

            assertThat(store.jobs().found()).isEmpty();
            assertThat(run("i-2")).as("the slot stays taken").isEmpty();
        }
    }

    @Nested
    class InEtcd extends Cases {
        private MemoryEtcd etcd;
        private EtcdConnection connection;

        @BeforeEach
        void open() throws IOException {
            etcd = new MemoryEtcd(time::nanoTime, () -> isDown);
            connection = EtcdServer.connect(etcd.url());
            store = new EtcdJobStore(connection);
        }

        @AfterEach
        void close() {
            connection.close();
            etcd.close();
        }

        @Test
        void aZonedSlotExcludesNodesThatUseEitherOfItsKeys() {
            Slot slot = slot("Europe/Berlin");
            for (String key : List.of(slot.span().key(), "/clustercron/report/" + slot.name())) {
                etcd.write(key, "another version");
                assertThat(claim("i-1", "Europe/Berlin").take()).contains("another version");
                etcd.delete(key);
            }
        }

        @Test
        void theResultIsNotedOnlyInAClaimThatStillExists() {
            JobStore.Claim claim = claim("i-1", "UTC");
            claim.take();
            claim.recordEnd(SUCCESS);
            assertThat(store.holderOf(slot("UTC"))).get().asString().contains("\"exit\"");
            etcd.delete(slot("UTC").span().key());
            claim.recordEnd(SUCCESS);
            assertThat(store.holderOf(slot("UTC"))).isEmpty();
        }

        @Test
        void forgetKeepsAKeyThatIsNotARun() {
            run("i-1");
            connection
                    .transaction()
                    .put("/clustercron/.history/report/notes", "text")
                    .commit();

            store.forget(JOB);

            assertThat(connection.all("/clustercron/."))
                    .singleElement()
                    .asString()
                    .contains("notes");
        }
    }

    @Nested
    class InS3 extends Cases {
        private MemoryBucket bucket;

        @BeforeEach
        void open() throws IOException {
            bucket = new MemoryBucket(clock, () -> isDown);
            store = new S3JobStore(
                    bucket.clients(),
                    S3StoreSettings.parse("--store", "s3://" + MemoryBucket.NAME + "/cron", new S3Options()),
                    clock);
        }

        @AfterEach
        void close() {
            bucket.close();
        }

        private void putClaim(String key, long keepSeconds, Instant modified) {
            String claim = "{'run':'a','instance':'i-9','pid':1,'started':'2020-01-01T00:00:00Z','keepSeconds':%d}"
                    .formatted(keepSeconds);
            bucket.put(key, claim.replace('\'', '"'), modified);
        }

        /** The run's slot of one hour is retained for 14,430 seconds. Seven days are 604,800 seconds. */
        @Test
        void aRunDeletesOnlyClaimsThatHaveExpired() {
            Map<String, List<Integer>> keepAndAge = Map.of(
                    "report/2020-01-01Tdeleted", List.of(14_430, 14_431),
                    "report/2020-01-01Tyoung", List.of(60, 14_430),
                    "report/2020-01-01Tlonger-slot", List.of(20_000, 20_000),
                    "report/notes", List.of(60, 999_999),
                    "other/2020-01-01Tdeleted", List.of(60, 604_801),
                    "other/2020-01-01Tyoung", List.of(60, 604_800));
            keepAndAge.forEach((key, seconds) -> putClaim(
                    "cron/slots/" + key, seconds.get(0), clock.instant().minusSeconds(seconds.get(1))));
            putClaim("cron/slots/report/2020-01-01Tno-time", 60, Instant.EPOCH);
            bucket.put(
                    "cron/slots/report/2020-01-01Tanother-program",
                    "text",
                    clock.instant().minusSeconds(999_999));
            run("i-1");
            assertThat(bucket.keys("cron/slots/")).hasSize(7).noneMatch(key -> key.endsWith("deleted"));
        }

        @Test
        void aClaimThatSucceedsAtItsSecondAttemptCanBeReleased() {
            JobStore.Claim first = claim("i-1", "UTC");
            JobStore.Claim second = claim("i-2", "UTC");
            first.take();
            second.take();
            first.release();

            assertThat(second.take()).isEmpty();
            second.release();

            assertThat(store.holderOf(slot("UTC"))).isEmpty();
        }

        @Test
        void aRunDeletes25ClaimsAtMostAndTheNextContinues() {
            for (int i = 0; i < 26; i++) {
                putClaim(
                        "cron/slots/report/2020-01-01T" + i, 60, clock.instant().minusSeconds(99_999));
            }
            run("i-1");
            assertThat(bucket.keys("cron/slots/report/2020")).hasSize(1);
            time.sleep(ofMinutes(60));
            run("i-1");
            assertThat(bucket.keys("cron/slots/report/2020")).isEmpty();
        }

        /** Records a run that has output, and returns the key of the output. */
        private String record(String job, Duration retention) {
            RunIdentity run = RunIdentity.create(job, "i-1");
            Recording recording = new Recording(new Expectation.Unchanged(), Optional.empty());
            store.recorder(run, clock.instant(), Optional.empty(), recording)
                    .recordEnd(new RunResult(0, 1, ZERO, "text"));
            if (retention != null) {
                // Only a stored status has this field, and no run writes it.
                String key = "cron/jobs/" + job + "/status";
                String status = new S3Bucket(bucket.clients(), MemoryBucket.NAME, new Encryption.IfRequired())
                        .read(key)
                        .orElseThrow()
                        .text();
                bucket.put(
                        key,
                        "{\"expires\":\"" + clock.instant().plus(retention) + "\"," + status.substring(1),
                        clock.instant());
            }
            return "cron/output/" + job + "/" + run.run();
        }

        @Test
        void aRunDeletesOnlyJobsThatHaveExpired() {
            record("expired", Duration.ofDays(7));
            List<String> kept = List.of(record("longer", Duration.ofDays(9)), record("named", null));
            store.pause("expired", "{}");
            time.sleep(Duration.ofDays(8));
            run("i-1");
            assertThat(bucket.keys("cron/output/")).isEqualTo(kept);
            assertThat(bucket.keys("cron/jobs/expired/")).containsExactly("cron/jobs/expired/paused");
        }

        @Test
        void forgetDeletesOnlyWhatClustercronWrote() {
            record(JOB, null);
            store.pause(JOB, "{}");
            String outputs = "cron/output/report/";
            bucket.put(
                    "cron/jobs/report/status", "{\"firstRun\" damaged \"000000000000000a\" \"notes\"", clock.instant());
            List.of("000000000000000a", "000000000000000b", "notes")
                    .forEach(name -> bucket.put(outputs + name, "text", clock.instant()));
            store.forget(JOB);
            assertThat(bucket.keys("")).containsExactly(outputs + "000000000000000b", outputs + "notes");
        }

        @ParameterizedTest
        @CsvSource({"status", "paused"})
        void forgetDeletesNothingBesideAForeignObject(String name) {
            record(JOB, null);
            bucket.put("cron/jobs/report/" + name, "text", clock.instant());
            List<String> before = bucket.keys("");
            assertThatThrownBy(() -> store.forget(JOB)).hasMessageContaining("report/" + name);
            assertThat(bucket.keys("")).isEqualTo(before);
        }

        @ParameterizedTest(name = "{0} s")
        @CsvSource({"0, 2", "59, 2", "61, 3", "150, 4"})
        void onlyARunOfMoreThanAMinuteSendsHeartbeats(int seconds, long writes) {
            start("1h", ofSeconds(seconds));
            time.sleep(ofMinutes(10));

            assertThat(bucket.requests().stream()
                            .collect(Collectors.groupingBy(Function.identity(), Collectors.counting())))
                    .containsEntry("PUT cron/jobs/report/status", writes)
                    .containsEntry("GET cron/jobs/report/status", 1L);
        }
    }
}
