package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.install.WatchedHost.Result;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The rules of the watchers in {@code elb-presence@} and in the server's drop-in. {@link StandInHost} explains the scenes, which
 * all begin with the held backend {@code app}. {@code HeldServicesBootTest} shows how systemd responds to the watcher.
 */
@Tag("elb-presence")
class UnitWatcherTest {
    private static final String OUTAGE = "state/second/.restarted-in-outage";

    @TempDir
    private Path folder;

    private List<WatchedHost> bothUnits() throws IOException {
        return List.of(WatchedHost.following(folder), WatchedHost.serving(folder));
    }

    /** An early start ignores the order of the units. A queued start keeps it. The number is the second of the start. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # A backend that is down gets one early start.
            1 early app | ''
            1 early app | app Job=3 restart waiting
            1 early app | app SubState=failed
            1 early app | app SubState=auto-restart
            1 early app | app SubState=auto-restart-queued
            2 early app | app SubState=running then app SubState=dead
            1 early app, 2 early app | app Start=FAIL then app Start=
            1 early myapp, 2 early app | followed After=app.service myapp.service, myapp Job=4 start waiting, \
                myapp Type=simple, myapp SubState=dead, app SubState=running then app SubState=dead

            # Only a waiting start of a service that precedes the followed service is held.
            '' | app Job=
            '' | app Job=3 stop waiting
            '' | app Job=3 start running
            '' | app NewJob=4
            '' | followed After=
            '' | followed After=FAIL
            '' | followed After=app.socket, app.socket Job=4 start waiting, app.socket Type=simple, app.socket SubState=dead

            # A oneshot or a finished task keeps its place. A daemon that exits with 0 when it is stopped is no task.
            ''          | app Type=oneshot
            ''          | app Type=FAIL
            ''          | app ExecMainCode=1, app ExecMainExitTimestampMonotonic=5, app ActiveExitTimestampMonotonic=5
            1 early app | app ExecMainCode=1, app ExecMainExitTimestampMonotonic=6, app ActiveExitTimestampMonotonic=5
            1 early app | app ExecMainCode=1, app ExecMainExitTimestampMonotonic=5, app ActiveExitTimestampMonotonic=5, app Restart=always
            1 early app | app ExecMainCode=1, app ExecMainExitTimestampMonotonic=5, app ActiveExitTimestampMonotonic=5, app Restart=on-success
            1 early app | app ExecMainCode=1, app ExecMainExitTimestampMonotonic=5, app ActiveExitTimestampMonotonic=5, app Result=exit-code

            # The stop of the followed service must not delete the backend's folder.
            ''          | followed RuntimeDirectory=web, app RuntimeDirectory=web
            ''          | followed RuntimeDirectory=one web, app RuntimeDirectory=other web/app
            1 early app | followed RuntimeDirectory=web, app RuntimeDirectory=webapp
            1 early app | followed RuntimeDirectory=web, app RuntimeDirectory=web, followed RuntimeDirectoryPreserve=restart

            # A backend waits while a unit that precedes it or conflicts with it has a job, or may have one.
            2 early app | app After=db.service, db Job=4 start running then db Job=
            2 early app | app Conflicts=db.service, db Job=4 stop waiting then db Job=
            2 early app | app ConflictedBy=db.service, db Job=4 stop waiting then db Job=
            2 early app | app After=FAIL then app After=
            2 early app | app After=db.service, db Job=FAIL then db Job=
            ''          | app After="main\\\\x2ddb.service", main\\x2ddb Job=4 start running
            1 early app | app After=db.service, other Job=4 start running

            # After an early start, a failed backend is queued once, unless somebody has stopped or killed it.
            1 early app, 2 queued app | then app SubState=failed, app Job=
            1 early app, 3 queued app | then app SubState=running, app Job= then app SubState=failed
            1 early app | then app SubState=failed
            1 early app | then app SubState=dead, app Job=
            1 early app | then app SubState=failed, app Job=, app ExecMainStatus=9
            1 early app | then app SubState=failed, app Job=, app ExecMainStatus=143
            1 early app | then app SubState=running, app Job=4 stop waiting then app SubState=failed, app Job=
            ''          | app SubState=failed, app Job=
            """)
    void onlyAHeldBackendIsStarted(String starts, String scene) throws IOException {
        for (WatchedHost host : bothUnits()) {
            Result result = host.watch(scene);

            assertThat(result.starts()).as(host.own()).isEqualTo(starts);
            assertThat(result.marks()).as(host.own()).isEqualTo("restart");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # marks      | pauses | starts      | scene
            restart      | 2      | 1 early app | ''
            stop         | 0      | ''          | own Job=1 stop running
            stop         | 0      | ''          | own Job=
            restart stop | 1      | ''          | app SubState=running then app SubState=dead, own Job=4 stop running
            restart      | 2      | ''          | own Job=FAIL, app Job=
            """)
    void aRestartIsToldFromAFinalStop(String marks, int pauses, String starts, String scene) throws IOException {
        for (WatchedHost host : bothUnits()) {
            assertThat(host.watch(scene)).as(host.own()).isEqualTo(new Result(starts, marks, pauses));
        }
    }

    /** If the followed service has no job, only elb-presence restarts, and systemd holds nothing back. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # marks      | starts      | scene
            stop         | ''          | followed ActiveState=failed
            restart stop | 1 early app | then followed ActiveState=inactive
            restart      | 1 early app | followed ActiveState=FAIL
            restart      | ''          | followed Job=
            restart      | 1 early app | then followed Job=, app SubState=failed, app Job=
            """)
    void theFollowedServiceMustStillBeWaiting(String marks, String starts, String scene) throws IOException {
        Result result = WatchedHost.following(folder).watch(scene);

        assertThat(result.marks()).isEqualTo(marks);
        assertThat(result.starts()).isEqualTo(starts);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # marks | pauses | starts      | scene
            restart | 3      | 2 early app | then own SubState=stop-sigterm
            restart | 4      | 3 early app | own SubState=start-pre then own SubState=start then own SubState=stop-sigterm
            restart | 3      | 2 early app | own SubState=FAIL then own SubState=stop-sigterm
            stop    | 1      | ''          | then own SubState=stop-sigterm, own Job=1 stop running
            ''      | 1      | ''          | then own SubState=running
            ''      | 1      | ''          | then own SubState=failed
            ''      | 1      | ''          | then own InvocationID=b2
            ''      | 1      | ''          | then own InvocationID=b2, own SubState=stop-sigterm
            """)
    void anInterruptedStartRunsTheSkippedWatcher(String marks, int pauses, String starts, String scene)
            throws IOException {
        for (WatchedHost host : bothUnits()) {
            assertThat(host.watchStart(scene, OUTAGE)).as(host.own()).isEqualTo(new Result(starts, marks, pauses));
        }
    }

    @Test
    void aStartIsWatchedOnlyAfterAnOutage() throws IOException {
        for (WatchedHost host : bothUnits()) {
            assertThat(host.watchStart("then own SubState=stop-sigterm"))
                    .as(host.own())
                    .isEqualTo(new Result("", "", 0));
        }
    }

    @Test
    void aWatcherThatSystemdHasStartedIsNotRunAgain() throws IOException {
        for (WatchedHost host : bothUnits()) {
            assertThat(host.watchStart("own SubState=stop-sigterm", OUTAGE, "run/rollcall-restart-a1"))
                    .as(host.own())
                    .isEqualTo(new Result("", "restart", 0));
        }
    }

    @ParameterizedTest
    @CsvSource({"a1, ''", "b2, restart"})
    void itDoesNothingIfTheRunningDaemonTakesNoTurns(String invocation, String marks) throws IOException {
        for (WatchedHost host : bothUnits()) {
            assertThat(host.withoutTurnsIn(invocation).watch("").marks())
                    .as(host.own())
                    .isEqualTo(marks);
        }
    }
}
