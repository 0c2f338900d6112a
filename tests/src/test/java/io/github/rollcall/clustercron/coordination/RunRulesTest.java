package io.github.rollcall.clustercron.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.clustercron.command.RunResult;
import io.github.rollcall.clustercron.coordination.CoordinatedRun.Turn;
import io.github.rollcall.clustercron.history.Expectation;
import io.github.rollcall.clustercron.history.Heartbeat;
import io.github.rollcall.clustercron.history.Job;
import io.github.rollcall.clustercron.history.JobStatus;
import io.github.rollcall.clustercron.history.Recording;
import io.github.rollcall.clustercron.history.RunRecord;
import io.github.rollcall.clustercron.history.SlotRun;
import io.github.rollcall.clustercron.history.Trigger;
import io.github.rollcall.clustercron.slot.RetryWindow;
import io.github.rollcall.clustercron.slot.Slot;
import io.github.rollcall.clustercron.slot.SlotLength;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what a {@link CoordinatedRun} does for each response of its store. A request is named by its type and method. */
class RunRulesTest {
    private final Simulation time = new Simulation(1);
    private final Simulation.Host host = time.host();
    private final Shutdown shutdown = host.shutdown();
    private final Slot slot = Slot.at(host.instant(), "report", SlotLength.parse("1h"), ZoneOffset.UTC);
    private final List<String> requests = new ArrayList<>();
    private final Map<String, Supplier<Object>> responses = new HashMap<>(Map.of(
            "JobStore.holderOf",
            Optional::empty,
            "JobStore.hasRun",
            () -> false,
            "JobStore.isPaused",
            () -> false,
            "JobStore.job",
            () -> new Job("report", Optional.empty(), Optional.empty(), Set.of()),
            "Lock.acquire",
            () -> true,
            "Lock.isHeld",
            () -> true,
            "Claim.take",
            Optional::empty,
            "Recorder.readStatus",
            Optional::empty));
    private Optional<Slot> plannedSlot = Optional.of(slot);
    private Turn turn = Turn.NOW;
    private RetryWindow window = RetryWindow.closed(shutdown);

    @AfterEach
    void stop() {
        time.close();
    }

    private <T> T scripted(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> {
                    if (method.getReturnType().isInterface()) {
                        return scripted(method.getReturnType());
                    }
                    if (method.getName().equals("heartbeat")) {
                        return new Heartbeat(Duration.ofSeconds(30), Duration.ofMinutes(1));
                    }
                    String request = type.getSimpleName() + "." + method.getName();
                    requests.add(request);
                    assertThat(requests.size())
                            .as("requests, which an endless loop exceeds")
                            .isLessThan(1000);
                    return responses.getOrDefault(request, () -> null).get();
                }));
    }

    private Optional<RunResult> run(Function<BooleanSupplier, RunResult> command) {
        Recording recording = new Recording(
                new Expectation.Unchanged(), Optional.empty(), Trigger.SCHEDULE, Optional.of(SlotLength.parse("1h")));
        JobPlan plan = new JobPlan("report", plannedSlot, true, recording, Optional.of("digest"), Optional.empty());
        return new CoordinatedRun(scripted(JobStore.class), plan, "i-1", window, shutdown, host).run(turn, mayRetry -> {
            requests.add("command");
            return command.apply(mayRetry);
        });
    }

    private Optional<RunResult> run() {
        return run(mayRetry -> new RunResult(0, 1, Duration.ZERO, ""));
    }

    /** Lets a request fail with an exit code for some seconds from now on. */
    private void fail(String request, int exit, long seconds) {
        Supplier<Object> usual = responses.getOrDefault(request, () -> null);
        Instant end = host.instant().plusSeconds(seconds);
        responses.put(request, () -> {
            if (host.instant().isBefore(end)) {
                throw new RollcallException(exit, request + " failed");
            }
            return usual.get();
        });
    }

    @Test
    void theLockPrecedesTheSlotAndAUsedSlotStaysTaken() {
        assertThat(run()).isPresent();
        assertThat(requests)
                .containsSubsequence("JobStore.isPaused", "Lock.acquire", "Claim.take", "Lock.isHeld", "command")
                .containsSubsequence("command", "Lock.release", "Claim.recordEnd", "Recorder.recordEnd")
                .containsOnlyOnce("JobStore.isPaused")
                .doesNotContain("Claim.release");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "JobStore.holderOf, other, false",
        "JobStore.isPaused, true,  false",
        "Lock.acquire,      false, false",
        "Claim.take,        other, true",
        "Lock.isHeld,       false, true"
    })
    void aRefusalSkipsTheRunAndReleasesWhatItHolds(String request, String response, boolean hasClaimed) {
        responses.put(request, () -> response.equals("other") ? Optional.of("i-2") : Boolean.valueOf(response));
        assertThat(run()).isEmpty();
        assertThat(requests).doesNotContain("command").endsWith("Lock.release");
        assertThat(requests.contains("Claim.release")).isEqualTo(hasClaimed);
    }

    @ParameterizedTest(name = "{0} for {1} s")
    @CsvSource({
        "JobStore.holderOf,   5,   true",
        "JobStore.holderOf,   20,  false",
        "JobStore.isPaused,   20,  false",
        "Lock.acquire,        20,  false",
        "Lock.isHeld,         20,  false",
        "Claim.take,          50,  true",
        "Claim.take,          70,  false",
        "Recorder.readStatus, 999, true",
        "Lock.release,        999, true",
        "Claim.recordEnd,     999, true"
    })
    void anOutageFailsARunOnlyBeforeItIsAdmitted(String request, int seconds, boolean runs) {
        fail(request, ExitCode.UNAVAILABLE, seconds);
        if (runs) {
            assertThat(run()).isPresent();
        } else {
            assertThatThrownBy(this::run).hasMessageContaining(request);
            assertThat(requests).doesNotContain("command").endsWith("Lock.release");
        }
    }

    @Test
    void aSignalBeforeTheStartFreesTheSlotDespiteAnOutage() {
        responses.put("Lock.isHeld", () -> {
            shutdown.request("stopped");
            return true;
        });
        responses.put("Claim.release", () -> requests.add("released"));
        fail("Claim.release", ExitCode.UNAVAILABLE, 3);
        assertThat(run()).isEmpty();
        assertThat(requests).contains("released").doesNotContain("command");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"signal", "claim"})
    void aStandbyStopsWaitingSoonAfterAnEvent(String event) {
        turn = new Turn(host.instant().plusSeconds(60), () -> requests.add("eligible"));
        time.after(
                Duration.ofSeconds(5),
                event.equals("signal")
                        ? () -> shutdown.request("stopped")
                        : () -> responses.put("JobStore.holderOf", () -> Optional.of("i-2")));
        responses.put("JobStore.hasRun", () -> true);
        assertThat(run()).isEmpty();
        assertThat(requests).doesNotContain("eligible");
        assertThat(time.elapsed()).isLessThan(Duration.ofSeconds(8));
    }

    @ParameterizedTest(name = "{0} after {1} s")
    @CsvSource({
        "release, 9,  true,  60",
        "release, 11, false, 10",
        "result,  3,  false, 4",
        "outage,  1,  false, 10",
        "signal,  3,  false, 3"
    })
    void aStandbyWatchesAClaimForTenSeconds(String event, int after, boolean runs, int seconds) {
        turn = new Turn(host.instant().plusSeconds(60), () -> true);
        responses.put("JobStore.holderOf", () -> Optional.of("i-2"));
        time.after(Duration.ofSeconds(after), () -> {
            switch (event) {
                case "release" -> responses.put("JobStore.holderOf", Optional::empty);
                case "result" -> responses.put("JobStore.hasRun", () -> true);
                case "outage" ->
                    List.of("JobStore.holderOf", "JobStore.hasRun")
                            .forEach(request -> fail(request, ExitCode.UNAVAILABLE, 999));
                default -> shutdown.request("stopped");
            }
        });

        assertThat(run().isPresent()).isEqualTo(runs);
        assertThat(time.elapsed()).isEqualTo(Duration.ofSeconds(seconds));
    }

    @Test
    void aClaimIsNotWatchedBeyondItsSlot() {
        turn = Turn.nowWithGrace(() -> true);
        responses.put("JobStore.holderOf", () -> Optional.of("i-2"));
        time.sleep(Duration.ofSeconds(3597));

        assertThat(run()).isEmpty();
        assertThat(time.elapsed()).isEqualTo(Duration.ofHours(1));
    }

    @ParameterizedTest(name = "grace {0}, held for {1} s")
    @CsvSource({"true, 1, true", "true, 3, false", "false, 1, false"})
    void withGraceAHeldLockIsTriedOnceMore(boolean hasGrace, int seconds, boolean runs) {
        turn = hasGrace ? Turn.nowWithGrace(() -> true) : Turn.NOW;
        responses.put("Lock.acquire", () -> time.elapsed().toSeconds() >= seconds);

        assertThat(run().isPresent()).isEqualTo(runs);
    }

    @Test
    void aPauseDuringASlowClaimFreesTheSlot() {
        fail("Claim.take", ExitCode.UNAVAILABLE, 30);
        time.after(Duration.ofSeconds(10), () -> responses.put("JobStore.isPaused", () -> true));

        assertThat(run()).isEmpty();
        assertThat(requests).contains("Claim.release").doesNotContain("command");
    }

    @Test
    void aStandbyOutlastsAnOutageButDoesNotWaitIfPaused() {
        turn = new Turn(host.instant().plusSeconds(60), () -> true);
        fail("JobStore.isPaused", ExitCode.UNAVAILABLE, 50);
        fail("JobStore.holderOf", ExitCode.UNAVAILABLE, 50);
        assertThat(run()).isPresent();

        turn = new Turn(host.instant().plusSeconds(60), () -> true);
        responses.put("JobStore.isPaused", () -> true);
        assertThat(run()).isEmpty();
        assertThat(time.elapsed()).isEqualTo(Duration.ofSeconds(60));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"JobStore.isPaused, true", "Lock.isHeld, false"})
    void aRetryNeedsTheLockButNotThePauseFlag(String unavailable, boolean isAllowed) {
        run(mayRetry -> {
            fail(unavailable, ExitCode.UNAVAILABLE, 999);
            assertThat(mayRetry.getAsBoolean()).isEqualTo(isAllowed);
            responses.put("Lock.isHeld", () -> false);
            assertThat(mayRetry.getAsBoolean()).isFalse();
            return new RunResult(1, 1, Duration.ZERO, "");
        });
        assertThat(requests).contains("command");
    }

    @Test
    void aCommandThatDidNotStartLeavesNoResultInTheClaim() {
        run(mayRetry -> RunResult.notStarted(127));
        assertThat(requests)
                .containsOnlyOnce("Claim.release")
                .doesNotContain("Claim.recordEnd")
                .containsSubsequence("Recorder.recordEnd", "Claim.release", "Recorder.cleanUp");
    }

    @ParameterizedTest(name = "exit code {0}")
    @CsvSource({"65, true", "69, false"})
    void aStandbyNeedsTheStatusUnlessItIsMalformed(int exit, boolean runs) {
        turn = new Turn(host.instant(), () -> true);
        fail("JobStore.job", exit, 999);

        if (runs) {
            assertThat(run()).isPresent();
        } else {
            assertThatThrownBy(this::run).hasMessageContaining("JobStore.job");
        }
    }

    @Test
    void aDeniedPauseFlagIsAFailure() {
        fail("JobStore.isPaused", ExitCode.REFUSED, 999);

        assertThatThrownBy(this::run).hasMessageContaining("isPaused");
        assertThat(requests).doesNotContain("Claim.take", "command");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"digest, false", "another command, true"})
    void aChangedSlotDoesNotRunTheSameCommandAgain(String command, boolean runs) {
        Slot day = Slot.at(host.instant(), "report", SlotLength.parse("1d"), ZoneOffset.UTC);
        RunRecord earlier = new RunRecord("a", "i-2", host.instant(), null, false);
        JobStatus status = JobStatus.before(earlier)
                .withSlot(SlotRun.of(command, host.instant(), day, SlotLength.parse("1d")), earlier);
        responses.put("Recorder.readStatus", () -> Optional.of(status));
        assertThat(run().isPresent()).isEqualTo(runs);
        assertThat(requests).contains("Claim.take").doesNotContain("Claim.release");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "JobStore.holderOf, 100",
        "JobStore.isPaused, 100",
        "Lock.acquire, 100",
        "Claim.take, 100",
        "Recorder.recordEnd, 8"
    })
    void theGraceProlongsOnlyTheRetriesBeforeTheCommand(String request, long seconds) {
        window = RetryWindow.open(host.instant(), Duration.ofMinutes(2), slot, shutdown);
        fail(request, ExitCode.UNAVAILABLE, 100);

        assertThat(run()).isPresent();
        assertThat(requests).containsOnlyOnce("command");
        assertThat(time.elapsed().toSeconds()).isBetween(seconds, seconds + 1);
    }

    @Test
    void aJobThatRunsEveryMinuteGivesUpBeforeItsNextStart() {
        time.sleep(Duration.ofSeconds(3));
        plannedSlot = Optional.of(Slot.at(host.instant(), "report", SlotLength.parse("1m"), ZoneOffset.UTC));
        window = RetryWindow.open(host.instant(), Duration.ofSeconds(59), plannedSlot.get(), shutdown);
        fail("JobStore.holderOf", ExitCode.UNAVAILABLE, 999);

        assertThatThrownBy(this::run).hasMessageContaining("holderOf");
        assertThat(time.elapsed().toSeconds()).isBetween(55L, 56L);
    }
}
