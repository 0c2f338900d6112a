package io.github.rollcall.clustercron.protection;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.aws.internal.AutoScalingReader.Protection;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@link ScaleInProtection} on a simulated clock. */
class ProtectionRulesTest {
    private final Simulation clock = new Simulation();
    private final Simulation.Host host = clock.host();
    private final Shutdown shutdown = clock.shutdown();
    private final List<Boolean> writes = new ArrayList<>();
    private boolean isProtected;
    private boolean isHanging;
    private Runnable beforeRead = this::respond;
    private Runnable beforeWrite = this::respond;
    private Runnable afterWrite = this::respond;
    private int reads;
    private Duration started;
    private Duration exited;

    private final class Aws implements ScaleInProtection.Api {
        @Override
        public Protection read() {
            reads++;
            beforeRead.run();
            return new Protection("web", isProtected);
        }

        @Override
        public Protection readWithin(Duration limit) {
            if (isHanging) {
                host.await(limit);
                throw new RollcallException(ExitCode.UNAVAILABLE, "timed out");
            }
            return read();
        }

        @Override
        public void write(Protection wanted) {
            beforeWrite.run();
            isProtected = wanted.isProtected();
            writes.add(isProtected);
            afterWrite.run();
        }
    }

    private void respond() {}

    private void throttle() {
        throw new RollcallException(ExitCode.TEMPORARY, "throttled");
    }

    private void deny() {
        throw new RollcallException(ExitCode.REFUSED, "denied");
    }

    @AfterEach
    void stop() {
        clock.close();
    }

    /** Runs a job of 100 seconds, and returns the log. */
    private String runJob() {
        try (InProcess.Recording log = new InProcess.Recording()) {
            host.start("job", () -> {
                ScaleInProtection protection = ScaleInProtection.begin(new Aws(), shutdown, host);
                started = clock.elapsed();
                host.await(ofSeconds(100));
                protection.end();
                exited = clock.elapsed();
            });
            assertThat(clock.runUntil(() -> exited != null, ofHours(1))).isTrue();
            return log.err();
        }
    }

    @Test
    void theJobWaitsForBothChanges() {
        beforeWrite = () -> host.await(ofSeconds(3));

        assertThat(runJob()).doesNotContain("error");
        assertThat(writes).containsExactly(true, false);
        assertThat(started).hasSeconds(3);
        assertThat(exited).hasSeconds(106);
    }

    @Test
    void anEarlierProtectionStays() {
        isProtected = true;

        assertThat(runJob()).doesNotContain("error");
        assertThat(writes).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLongerOfTwoJobsSetsTheProtectionAgain(boolean startsInTheSameMoment) {
        beforeWrite = () -> host.await(ofSeconds(1));
        host.start("shorter job", () -> {
            ScaleInProtection protection = ScaleInProtection.begin(new Aws(), shutdown, host);
            host.await(ofSeconds(20));
            protection.end();
        });
        clock.runUntil(() -> startsInTheSameMoment || isProtected, ofHours(1));
        List<Boolean> during = new ArrayList<>();
        clock.after(ofSeconds(23), () -> during.add(isProtected));
        clock.after(ofSeconds(60), () -> during.add(isProtected));

        assertThat(runJob()).doesNotContain("error");
        assertThat(during).containsExactly(false, true);
        assertThat(writes).endsWith(false, true, false);
    }

    @Test
    void anInstanceIsProtectedAfterItsLaunchHookHasEnded() {
        beforeWrite = () -> {
            throw new RollcallException(ExitCode.CONFIG, "the instance is not in InService");
        };
        clock.after(ofSeconds(45), () -> beforeWrite = this::respond);

        assertThat(runJob()).containsOnlyOnce("error");
        assertThat(writes).containsExactly(true, false);
    }

    @Test
    void aJobReadsItsProtectionAboutTwiceAMinute() {
        runJob();

        assertThat(reads).isBetween(3, 5);
        assertThat(writes).containsExactly(true, false);
    }

    @ParameterizedTest
    @ValueSource(ints = {ExitCode.REFUSED, ExitCode.CONFIG})
    void aLaterDenialOrAnInstanceOutsideAGroupEndsTheReadsWithoutAnError(int exit) {
        clock.after(
                ofSeconds(5),
                () -> beforeRead = () -> {
                    throw new RollcallException(exit, "denied, or not in a group");
                });

        assertThat(runJob()).doesNotContain("error");
        assertThat(reads).isEqualTo(2);
        assertThat(writes).containsExactly(true, false);
    }

    @Test
    void aLaterOutageLogsNoErrorAndDoesNotEndTheReads() {
        isProtected = true;
        clock.after(ofSeconds(5), () -> {
            isProtected = false;
            beforeRead = this::throttle;
        });
        clock.after(ofSeconds(45), () -> beforeRead = this::respond);

        assertThat(runJob()).doesNotContain("error");
        assertThat(writes).containsExactly(true, false);
    }

    @Test
    void aLaterReadThatHangsDoesNotPreventTheRemoval() {
        isHanging = true;

        assertThat(runJob()).doesNotContain("error");
        assertThat(writes).containsExactly(true, false);
        assertThat(exited).isLessThanOrEqualTo(ofSeconds(110));
    }

    @Test
    void anUnknownProtectionIsNotChanged() {
        beforeRead = this::deny;

        assertThat(runJob()).contains("cannot protect this instance", "denied");
        assertThat(writes).isEmpty();
        assertThat(started).isZero();
    }

    @Test
    void aDeniedRequestLeavesNothingToRemove() {
        beforeWrite = this::deny;

        assertThat(runJob()).contains("cannot protect this instance").hasLineCount(1);
        assertThat(reads).isOne();
    }

    @Test
    void aHangingRequestDelaysTheStartAndTheExitForALimitedTime() {
        beforeWrite = () -> host.await(ofHours(2));

        assertThat(runJob()).contains("without protection", "may still be protected", "has not responded");
        assertThat(started).hasSeconds(10);
        assertThat(exited).hasSeconds(160);
    }

    @Test
    void aThrottledRequestIsRepeatedDuringTheJob() {
        beforeRead = this::throttle;
        clock.after(ofSeconds(60), () -> beforeRead = this::respond);

        assertThat(runJob()).contains("retrying: throttled");
        assertThat(writes).containsExactly(true, false);
    }

    @Test
    void theRetriesEndWithTheJob() {
        beforeRead = this::throttle;

        assertThat(runJob()).doesNotContain("may still be protected");
        assertThat(exited).hasSeconds(110);
    }

    @Test
    void aReadThatOutlastsTheJobLeadsToNoWrite() {
        beforeRead = () -> host.await(ofSeconds(125));

        assertThat(runJob()).doesNotContain("may still be protected");
        assertThat(writes).isEmpty();
    }

    @Test
    void aWriteWhoseResponseWasLostIsUndoneEvenIfItsRetryWasRejected() {
        afterWrite = () -> {
            afterWrite = this::respond;
            beforeWrite = this::deny;
            throw new RollcallException(ExitCode.UNAVAILABLE, "timed out");
        };
        clock.after(ofSeconds(60), () -> beforeWrite = this::respond);

        assertThat(runJob()).doesNotContain("may still be protected");
        assertThat(writes).containsExactly(true, false);
    }

    @Test
    void aSignalEndsTheWaitButNotTheRetriesOfTheRemoval() {
        beforeWrite = () -> host.await(ofSeconds(5));
        clock.after(ofSeconds(2), () -> shutdown.request("SIGTERM"));
        clock.after(ofSeconds(60), () -> beforeWrite = this::throttle);
        clock.after(ofSeconds(130), () -> beforeWrite = this::respond);

        assertThat(runJob()).doesNotContain("error");
        assertThat(started).hasSeconds(2);
        assertThat(writes).containsExactly(true, false);
    }

    @Test
    void aFailedRemovalIsReported() {
        clock.after(ofSeconds(60), () -> beforeWrite = this::deny);

        assertThat(runJob()).contains("error", "may still be protected from scale-in: denied", "group=web");
    }
}
