package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.lifecycle.Presence;
import io.github.rollcall.lifecycle.Reason;
import io.github.rollcall.tool.internal.AbsentStatus;
import io.github.rollcall.tool.internal.KeyStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The rules of the handover in {@code etcd-presence} and {@code lbmanager-announce@}. {@link StandInHost} explains the scenes,
 * which all begin with a restart of the unit alone. {@code HandoverBootTest} shows how systemd responds to these commands.
 */
@Tag("etcd-presence")
@Tag("lbmanager")
class UnitHandoverTest {
    /** The tool reports these times, and has no option for them. */
    private static final String STATUS = KeyStatus.of("announced a", Duration.ofSeconds(20), Duration.ofSeconds(30));

    @TempDir
    private Path folder;

    private StandInHost announcer(String options, String scene) throws IOException {
        return host("lbmanager-announce@.service", "nginx.service", options, scene);
    }

    private StandInHost presence(String options, String scene) throws IOException {
        return host("etcd-presence.service", "docker.service", options, scene);
    }

    private List<StandInHost> bothUnits(String options, String scene) throws IOException {
        return List.of(announcer(options, scene), presence(options, scene));
    }

    private StandInHost host(String unit, String followed, String options, String scene) throws IOException {
        StandInHost host =
                new StandInHost(folder.resolve(unit), UnitFile.shipped(unit), unit.replace("@", "@nginx"), followed);
        host.prepare(
                "tool " + options,
                "own Job=1 restart running, own Type=notify, own TimeoutStopUSec=3min, followed ActiveState=active,"
                        + " own After=basic.target app.service " + followed + ", own StatusText=" + STATUS + ","
                        + scene);
        return host;
    }

    private static Path handoverFile(StandInHost host) {
        return host.folder().resolve("run/rollcall-handover-" + host.own());
    }

    private static void assertHandsOver(StandInHost host) throws IOException {
        assertThat(host.run(host.lastScript("ExecStop")).out()).as(host.own()).contains("keeping the keys");
        assertThat(host.lines("signals")).containsExactly("-USR1 42");
        assertThat(handoverFile(host)).exists();
    }

    private static void assertWithdraws(StandInHost host, String reason) throws IOException {
        assertThat(host.run(host.lastScript("ExecStop")).out().strip())
                .as(host.own())
                .isEqualTo(reason.isEmpty() ? "" : "withdrawing the keys, because " + reason);
        assertThat(host.lines("signals")).isEmpty();
        assertThat(handoverFile(host)).doesNotExist();
    }

    /** Lets the old keys last until the scene expires them, however slowly the test runs. */
    private static void prolongOldKeys(StandInHost host) throws IOException {
        Files.setLastModifiedTime(
                Files.writeString(handoverFile(host), ""),
                FileTime.from(Instant.now().plus(Duration.ofDays(1))));
    }

    @ParameterizedTest
    @CsvSource({
        "''",
        "other Job=2 stop waiting",
        "app Job=2 start waiting",
        "own TimeoutStopUSec=53s",
        "own TimeoutStopUSec=infinity",
        "rollcall-drain-a1 Start=FAIL"
    })
    void aRestartOfTheUnitAloneKeepsTheKeys(String scene) throws IOException {
        for (StandInHost host : bothUnits("", scene)) {
            assertHandsOver(host);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # scene                             | reason in the journal
            own Job=1 stop running              | ''
            own Job=                            | ''
            own Job=FAIL                        | ''
            own After=FAIL                      | ''
            followed Job=2 restart waiting      | ''
            app Job=2 stop waiting              | ''
            app Job=FAIL                        | ''
            then followed Job=2 restart waiting | ''
            then own Job=2 stop running         | ''
            temporary Start=FAIL                | ''
            own Type=simple                     | a drop-in has changed Type=
            own TimeoutStopUSec=52s             | TimeoutStopSec= does not exceed 52 seconds
            """)
    void anyOtherStopWithdrawsTheKeys(String scene, String reason) throws IOException {
        for (StandInHost host : bothUnits("", scene)) {
            assertWithdraws(host, reason);
        }
    }

    @ParameterizedTest
    @CsvSource({"announced a", "a; ttl=$(false)s linger=1s"})
    void aProcessThatReportsNoTimesWithdrawsItsKeys(String status) throws IOException {
        for (StandInHost host : bothUnits("", "own StatusText=" + status)) {
            assertWithdraws(host, "the tool has not reported its TTL and its linger");
        }
    }

    @Test
    void theScriptRecognizesTheStatusOfANotice() throws IOException {
        for (Reason reason : Reason.values()) {
            String status = new Presence.Absent(reason, "a notice", null).describe();
            assertThat(AbsentStatus.matches(status)).isTrue();
            for (StandInHost host : bothUnits("", "own StatusText=" + status)) {
                assertWithdraws(host, "the instance has a notice");
            }
        }
        assertThat(AbsentStatus.matches(STATUS)).isFalse();
    }

    @Test
    void aStopCommandOfADropInPreventsTheHandover() throws IOException {
        for (StandInHost host : bothUnits("", "")) {
            host.addStopCommand("true");

            assertWithdraws(host, "a drop-in has added ExecStop=");
        }
    }

    @Test
    void onlyTheAnnouncerNeedsAnActiveService() throws IOException {
        assertWithdraws(announcer("", "followed ActiveState=failed"), "");
        assertHandsOver(presence("", "followed ActiveState=failed"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # options               | status                                 | stop timeout | seconds
            ''                      | published: a; ttl=20s linger=0s        | 180s         | 22
            ''                      | announced a; ttl=15s linger=150s       | 180s         | 167
            --ttl 1m --linger 1m    | announced a; ttl=120s linger=5s        | 180s         | 127
            """)
    void theTemporaryUnitCoversTheTtlAndTheLinger(String options, String status, String timeout, int seconds)
            throws IOException {
        for (StandInHost host : bothUnits(options, "own StatusText=" + status + ", own TimeoutStopUSec=" + timeout)) {
            Instant before = Instant.now().minusSeconds(1);

            assertHandsOver(host);

            assertThat(Files.getLastModifiedTime(handoverFile(host)).toInstant().minusSeconds(seconds))
                    .isBetween(before, Instant.now());
            assertThat(host.lines("temporary"))
                    .contains(
                            "rollcall-drain-a1",
                            "PartOf=" + host.followed(),
                            "After=lbmanager.service network-online.target app.service " + host.followed(),
                            "KillSignal=SIGCONT",
                            "TimeoutStopSec=" + (seconds + 5));
            assertThat(host.lines("starts")).containsExactly("1 early rollcall-drain-a1");
        }
    }

    @ParameterizedTest
    @CsvSource({"temporary Expired=yes", "followed ActiveState=failed"})
    void theTemporaryUnitRunsWhileTheOldKeysCanGetTraffic(String end) throws IOException {
        for (StandInHost host : bothUnits("", "then then then " + end)) {
            assertHandsOver(host);
            prolongOldKeys(host);

            host.runTemporaryUnit();

            assertThat(host.pauses()).as(host.own()).isEqualTo(3);
        }
    }

    @Test
    void nothingWaitsAfterTheNextProcessIsReady() throws IOException {
        for (StandInHost host : bothUnits("", "")) {
            assertHandsOver(host);
            assertThat(host.file().words("ExecStartPost"))
                    .containsExactly("-+/bin/rm", "-f", "/run/rollcall-handover-%n");
            Files.delete(handoverFile(host));
            host.prepare("tool", "own Job=2 stop running");

            host.runTemporaryUnit();
            host.run(host.lastScript("ExecStopPost"));

            assertThat(host.pauses()).as(host.own()).isZero();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # pauses | scene
            0        | ''
            2        | own Job=2 stop running then then temporary Expired=yes
            1        | own Job=2 stop running then followed ActiveState=failed
            1        | own Job=2 stop running then own Job=3 start waiting
            """)
    void aStopDuringAHandoverWaitsForTheOldKeys(int pauses, String scene) throws IOException {
        for (StandInHost host : bothUnits("", scene)) {
            prolongOldKeys(host);

            host.run(host.lastScript("ExecStopPost"));

            assertThat(host.pauses()).as(host.own()).isEqualTo(pauses);
        }
    }

    @ParameterizedTest
    @CsvSource({"SuccessExitStatus", "RestartForceExitStatus"})
    void theUnitsExpectTheSignalOfAHandover(String setting) throws IOException {
        for (String unit : List.of("lbmanager-announce@.service", "etcd-presence.service")) {
            assertThat(UnitFile.shipped(unit).words(setting)).containsExactly("SIGUSR1", "143");
        }
    }
}
