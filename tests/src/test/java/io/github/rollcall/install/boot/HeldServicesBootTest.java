package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Tier;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Shows what happens on one host while its restart waits. Its only peer is draining, so its turn never comes. */
@Order(1)
class HeldServicesBootTest extends TurnScene {
    /** systemctl quotes a name that has an escape sequence. */
    private static final String DATABASE = "main\\x2ddb.service";

    private static final String DAEMON = "ExecStart=/bin/sleep infinity";
    private static final String ONESHOT = "Type=oneshot\nRemainAfterExit=yes\nExecStart=/bin/true";

    private Host host;

    @Test
    void onlyTheBackendStartsEarlyAndTheOperatorCanEndTheWait() throws IOException {
        bootBesideADrainingPeer(WebScene.UNIT);
        Runbook runbook = new Runbook("elb-presence-runbook.md", "Ending the wait");
        String nginx = host.show("nginx", "MainPID");
        assertOnlyTheBackendStartsEarly();

        assertThat(host.guest().run(runbook.next("systemctl status")).out()).contains(WAITING, "#ending-the-wait");
        sh(runbook.next("systemctl kill"));
        host.guest().awaitActive("warmer");
        host.guest().awaitActive(host.unit());
        assertThat(host.show("nginx", "MainPID")).isNotEqualTo(nginx);
        assertThat(started()).containsExactly("db", "app", "migration", "warmer");

        nginx = host.show("nginx", "MainPID");
        restart();
        String cancel = runbook.next("systemctl cancel");
        String app = host.show("app", "MainPID");
        sh("systemctl --no-block restart app");
        runbook.says("run the command of step 2 with the backend's name");
        sh(cancel.replace("nginx", "app"));
        sh(cancel);
        assertThat(host.guest().run(cancel).exit()).as("nginx has no job").isNotZero();
        assertThat(sh("systemctl list-jobs --no-legend")).contains(host.unit()).hasLineCount(1);
        host.stopBy(runbook.next("systemctl kill"));
        host.guest().awaitActive(host.unit());

        assertThat(host.show("nginx", "MainPID")).isEqualTo(nginx);
        assertThat(host.show("app", "MainPID")).isEqualTo(app);
        assertThat(host.journal()).doesNotContain("deregistered");
        assertThat(balancer.registered()).hasSize(1);
    }

    @Test
    @Tag(Tier.LONG)
    void theDropInOfAServerStartsItsBackendToo() throws IOException {
        bootBesideADrainingPeer(SERVER_UNIT);

        assertOnlyTheBackendStartsEarly();
    }

    @Test
    @Tag(Tier.LONG)
    void aBackendWaitsForAOneshotAConflictingServiceOrASharedFolder() throws IOException {
        bootBesideADrainingPeer(WebScene.UNIT);
        define("migration", "Before=app.service nginx.service", ONESHOT);
        define("app", "Before=nginx.service\nRequires=migration.service", DAEMON);
        define("blue", "Before=nginx.service\nConflicts=green.service", DAEMON);
        define("green", "Before=nginx.service", DAEMON);
        define("yellow", "Before=nginx.service\nConflicts=blue.service", DAEMON);
        Guide reference = new Guide("../elb-presence-reference.md").with("app.service", "gated.service");
        host.define("gate.service", reference.block("Type=oneshot").text());
        define("gated", "Before=nginx.service\nWants=gate.service", DAEMON);
        host.define("nginx.service.d/folder.conf", "[Service]\nRuntimeDirectory=web");
        define("sharing", "Before=nginx.service", DAEMON + "\nRuntimeDirectory=other web/app");
        define("last", "Before=nginx.service", DAEMON + "\nRuntimeDirectory=webapp");
        sh("systemctl start blue");
        restart();

        sh("systemctl --no-block start app green yellow gated sharing last");
        host.guest().awaitActive("last");

        assertThat(startedAfterAPause()).containsExactly("blue", "last");
    }

    @Test
    @Tag(Tier.LONG)
    void aFailedEarlyStartAndAFinishedTaskKeepTheirPlaces() throws IOException {
        bootBesideADrainingPeer(WebScene.UNIT);
        String needsTheStop = "ExecStartPre=/usr/bin/test ! -d /proc/" + host.show("nginx", "MainPID") + "\n" + DAEMON;
        define("failing", "Before=nginx.service", needsTheStop);
        define(
                "looping",
                "Before=nginx.service\nStartLimitBurst=2\nStartLimitIntervalSec=1h",
                needsTheStop + "\nRestart=always");
        define("task", "Before=nginx.service", "ExecStart=/bin/true");
        define(
                "graceful",
                "Before=nginx.service",
                "ExecStart=/bin/sh -c 'trap \"exit 0\" TERM; touch /run/up; sleep infinity & wait'");
        host.define(
                "nginx.service.d/wants.conf",
                "[Unit]\nWants=failing.service looping.service task.service graceful.service");
        sh("systemctl start task graceful; until [ -e /run/up ]; do sleep 0.2; done; systemctl stop graceful");
        host.guest()
                .eventually(
                        "the task has finished",
                        () -> host.show("task", "SubState").equals("dead"));
        sh(": >/run/started");

        restart();
        awaitQueuedAgain("failing");
        assertThat(startedAfterAPause()).containsExactlyInAnyOrder("failing", "looping", "graceful");
        host.stopBy("systemctl kill -s KILL " + host.unit());

        List.of("failing", "looping", host.unit()).forEach(host.guest()::awaitActive);
        assertThat(started()).containsOnlyOnce("task", "graceful");
    }

    @Test
    @Tag(Tier.LONG)
    void aStopOrACancellationAfterAnEarlyStartIsNotUndone() throws IOException {
        bootBesideADrainingPeer(WebScene.UNIT);
        define("app", "Before=nginx.service", DAEMON);
        define("failing", "Before=nginx.service", "ExecStart=/bin/false");
        restart();
        sh("systemctl --no-block start app failing");
        host.guest().awaitActive("app");
        awaitQueuedAgain("failing");

        sh("systemctl --no-block stop app; systemctl kill --kill-who=main -s KILL app");
        sh("systemctl cancel '" + host.show("failing", "Job") + "'");

        assertThat(startedAfterAPause()).containsExactlyInAnyOrder("app", "failing");
        assertThat(sh("systemctl list-jobs --no-legend")).doesNotContain(" start ");
    }

    @Test
    @Tag(Tier.LONG)
    void theCheckNamesTheServicesThatStayHeld() throws IOException {
        host = boot("192.0.2.10", WebScene.UNIT, "nginx");
        String check = "elb-presence --check-unit " + WebScene.UNIT;
        var plain = host.guest().run(check);
        define("app", "After=nginx.service", DAEMON);
        sh("systemctl start app");

        var withBackend = host.guest().run(check);

        assertThat(plain.out()).contains("taking turns").doesNotContain("held services");
        assertThat(withBackend.out()).contains("held services", "app.service", "#other-services-on-the-host");
        assertThat(withBackend.exit()).isEqualTo(plain.exit());
    }

    /** After the first restart the daemon never becomes ready, so systemd skips {@code ExecStop=}. */
    @ParameterizedTest
    @ValueSource(strings = {WebScene.UNIT, SERVER_UNIT})
    @Tag(Tier.LONG)
    void inAnOutageNoRestartWaitsAndAStopLeaves(String unit) throws IOException {
        bootBesideADrainingPeer(unit);
        balancer.failHealthChecks();
        String restart = "systemctl --no-block restart " + host.service();

        assertThat(host.stopBy(restart)).contains("stays registered").doesNotContain("deregistered", WAITING);
        for (String command : List.of(restart, "systemctl stop " + host.service())) {
            host.guest()
                    .eventually(
                            "the new daemon has read its health",
                            () -> host.journal()
                                    .replaceFirst("(?s).*\nStopped ", "")
                                    .contains("state=unhealthy"));
            assertThat(host.stopBy(command)).contains("deregistered").doesNotContain("no host is healthy", WAITING);
        }

        assertThat(balancer.registered()).isEmpty();
    }

    private void assertOnlyTheBackendStartsEarly() {
        String followed = host.service() + ".service";
        host.define(
                DATABASE,
                "[Service]\nExecStartPre=/bin/sh -c 'until [ -e /run/db ]; do sleep 0.2; done; echo db >>/run/started'\n"
                        + DAEMON);
        define("app", "Before=" + followed + "\nAfter=" + DATABASE, DAEMON);
        define("stopped", "Before=" + followed + "\n[Install]\nWantedBy=multi-user.target", DAEMON);
        define("migration", "Before=" + followed, ONESHOT);
        define("warmer", "After=" + followed, DAEMON);
        sh("touch /run/started; systemctl enable stopped");
        restart();

        sh("systemctl --no-block start '" + DATABASE + "' app migration warmer");
        assertThat(startedAfterAPause()).as("the database is still starting").isEmpty();
        sh("touch /run/db");
        host.guest().awaitActive("app");

        assertThat(startedAfterAPause()).containsExactly("db", "app");
        assertThat(host.show(host.unit(), "StatusText")).startsWith(WAITING);
        assertThat(host.journal()).containsOnlyOnce("starting app.service now, because");
    }

    private void bootBesideADrainingPeer(String unit) throws IOException {
        host = boot("192.0.2.10", unit, unit.equals(SERVER_UNIT) ? unit : "nginx");
        balancer.deregistrationDelay(Duration.ofHours(1));
        String peer = "Targets.member.1.Id=" + moto.instance().instanceId();
        sh("for action in Register Deregister; do curl -fs -d \"Action=${action}Targets&" + peer
                + "\" \"$AWS_ENDPOINT_URL\"; done");
    }

    private void define(String name, String order, String command) {
        host.define(
                name + ".service",
                "[Unit]\n" + order + "\n[Service]\nExecStartPre=/bin/sh -c 'echo %N >>/run/started'\n" + command);
    }

    private void awaitQueuedAgain(String service) {
        host.guest()
                .eventually(
                        "the failed start is queued again",
                        () -> host.show(service, "SubState").equals("failed")
                                && !host.show(service, "Job").isEmpty());
    }

    private void restart() {
        sh("systemctl --no-block restart " + host.service());
        host.awaitWaiting();
    }

    /** The unit looks for held services once per second. */
    private List<String> startedAfterAPause() {
        sh("sleep 3");
        return started();
    }

    private List<String> started() {
        return sh("cat /run/started").lines().toList();
    }

    private String sh(String commands) {
        return host.guest().sh(commands);
    }
}
