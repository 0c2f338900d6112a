package io.github.rollcall.etcdcluster.start;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.github.rollcall.etcdcluster.files.DataDirectory;
import io.github.rollcall.etcdcluster.files.DataDirectoryTest;
import io.github.rollcall.etcdcluster.observe.Decision;
import io.github.rollcall.etcdcluster.observe.DecisionLog;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.StartupPatience;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.NoSuchElementException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How long is tried what may pass, and what only IAM, Auto Scaling or the disk's mount may yet learn of. */
class WaitPolicyTest {
    private static final Duration WAIT = Duration.ofSeconds(60);
    private static final StartupPatience AT_BOOT = new StartupPatience();
    private final RollcallException unreachable = new RollcallException(ExitCode.UNAVAILABLE, "AWS is away");
    private final RollcallException refused = new RollcallException(ExitCode.REFUSED, "refused by AWS");
    private final RollcallException noGroup =
            new RollcallException(ExitCode.CONFIG, "there is no group", new NoSuchElementException());

    @TempDir
    private Path folder;

    private final Simulation clock = new Simulation();
    private final Shutdown shutdown = clock.shutdown();
    private final DecisionLog log = new DecisionLog("i-a");
    private final AtomicInteger attempts = new AtomicInteger();

    @Test
    void whatMayPassIsTriedForAsLongAsWait() {
        RollcallException given = fails(AT_BOOT, unreachable);

        assertThat(given).isSameAs(unreachable);
        assertThat(clock.elapsed()).isBetween(Duration.ofSeconds(60), Duration.ofSeconds(62));
    }

    @Test
    void aRefusalOrAnAbsenceAtBootIsTriedForTwoMinutes() {
        for (RollcallException failure : new RollcallException[] {refused, noGroup}) {
            Duration before = clock.elapsed();
            RollcallException given = fails(AT_BOOT, failure);

            assertThat(given).isSameAs(failure);
            assertThat(clock.elapsed().minus(before)).isBetween(Duration.ofSeconds(120), Duration.ofSeconds(122));
        }
    }

    @Test
    void otherwiseARefusalOrAnAbsenceIsAnsweredAtOnce() {
        StartupPatience atOnce = new StartupPatience(Duration.ZERO);
        assertThat(fails(atOnce, refused)).isSameAs(refused);
        assertThat(fails(atOnce, noGroup)).isSameAs(noGroup);
        RollcallException wrong = new RollcallException(ExitCode.CONFIG, "two clusters respond");
        assertThat(fails(AT_BOOT, wrong)).isSameAs(wrong);

        assertThat(clock.sleeps()).isEmpty();
    }

    @Test
    void aDiskThatIsMountedLateIsWaitedForAtBoot() throws Exception {
        Path link = Files.createSymbolicLink(folder.resolve("link"), folder.resolve("disk"));
        Path wal = folder.resolve("wal");

        assertThat(read(link, wal, () -> Files.createDirectories(folder.resolve("disk/member/snap"))))
                .isEqualTo(DataDirectory.NO_DATA);
        Files.writeString(link.resolve("member/snap/db"), "a member's");
        ThrowingCallable mountLog = () -> Files.write(
                Files.createDirectory(wal).resolve("0.wal"), HexFormat.of().parseHex(DataDirectoryTest.LOG));
        assertThat(read(link, wal, mountLog).isInitialised()).isTrue();
    }

    @Test
    void aDiskThatIsNeverMountedKeepsItsExitCode() throws Exception {
        Path link = Files.createSymbolicLink(folder.resolve("link"), folder.resolve("disk"));

        assertThatThrownBy(() -> read(link, null, () -> {}))
                .isInstanceOfSatisfying(
                        RollcallException.class, f -> assertThat(f.exit()).isEqualTo(ExitCode.CONFIG))
                .hasMessageEndingWith("check that the disk is mounted");
    }

    /** @param mount what happens before the third attempt */
    private DataDirectory read(Path data, Path wal, ThrowingCallable mount) {
        attempts.set(0);
        return untilDone(AT_BOOT, () -> {
            if (attempts.incrementAndGet() == 3) {
                assertThatCode(mount).doesNotThrowAnyException();
            }
            return DataDirectory.read(data, wal);
        });
    }

    @Test
    void whatSucceedsInBetweenIsTheResult() {
        String result = untilDone(AT_BOOT, () -> {
            if (attempts.incrementAndGet() < 8) {
                throw unreachable;
            }
            return "added";
        });

        assertThat(result).isEqualTo("added");
        // Another first node publishes its decision for 5 s.
        assertThat(clock.sleeps()).allMatch(pause -> pause.compareTo(Duration.ofSeconds(2)) <= 0);
    }

    @Test
    void whateverIsInTheWayNextIsLoggedOnce() {
        RollcallException refusedByEtcd = new RollcallException(ExitCode.TEMPORARY, "unhealthy cluster");
        String logged = InProcess.logOf(() -> untilDone(AT_BOOT, () -> {
            if (attempts.incrementAndGet() < 8) {
                throw attempts.get() < 4 ? unreachable : refusedByEtcd;
            }
            return "added";
        }));

        assertThat(logged).containsOnlyOnce("waiting reason=\"unhealthy cluster\"");
    }

    @Test
    void aStopEndsIt() {
        shutdown.request("SIGTERM");

        assertThat(fails(AT_BOOT, unreachable)).isSameAs(unreachable);
        assertThat(attempts).hasValue(1);
    }

    @Test
    void normalWaitingIsNoWarningAndItsAdviceComesAtTheEnd() {
        RollcallException booting = new Decision.WaitForBoot("i-b is booting", "check i-b").failure();

        String logged =
                InProcess.logOf(() -> assertThat(fails(AT_BOOT, booting)).hasMessage("i-b is booting; check i-b"));

        assertThat(logged).isEmpty();
        assertThat(clock.elapsed()).isBetween(Duration.ofSeconds(60), Duration.ofSeconds(61));
    }

    @Test
    void theTimeOfARestoreDoesNotCountAgainstWait() {
        Duration restore = Duration.ofMinutes(10);
        Supplier<String> attempt = () -> {
            if (attempts.incrementAndGet() == 1) {
                clock.sleep(restore);
                throw unreachable;
            }
            return "restored";
        };

        assertThat(new WaitPolicy(WAIT, AT_BOOT, log, shutdown).untilDone(attempt, () -> restore))
                .isEqualTo("restored");
    }

    private <T> T untilDone(StartupPatience startup, Supplier<T> attempt) {
        return new WaitPolicy(WAIT, startup, log, shutdown).untilDone(attempt, () -> Duration.ZERO);
    }

    private RollcallException fails(StartupPatience startup, RollcallException failure) {
        return catchThrowableOfType(
                RollcallException.class,
                () -> untilDone(startup, () -> {
                    attempts.incrementAndGet();
                    throw failure;
                }));
    }
}
