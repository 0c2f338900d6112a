package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Tier;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Restarts two hosts that have a backend behind nginx. A scene runs with Rollcall, and then on the same pair without it. The assertions
 * are about the order of events. The seconds of failed traffic depend on the machine, so they are only printed.
 */
@Order(1)
@Tag(Tier.LONG)
class BackendRestartBootTest extends TurnScene {
    static final String APP = """
            [Unit]
            Before=nginx.service
            [Service]
            ExecStart=/usr/bin/python3 -m http.server --bind 127.0.0.1 --directory /srv 8000
            ExecStopPost=/bin/sleep 1
            Restart=on-failure
            [Install]
            WantedBy=multi-user.target""";
    static final String WORKING =
            "echo 'server { listen 80; location / { proxy_pass http://127.0.0.1:8000; } }' >/etc/nginx/sites-enabled/default; ";
    private static final String BROKEN = WORKING.replace("8000", "8001");

    private List<Host> hosts;

    @BeforeEach
    void bootThePair() throws IOException {
        hosts = List.of(boot("192.0.2.10", WebScene.UNIT, "nginx"), boot("192.0.2.11", WebScene.UNIT, "nginx"));
        hosts.forEach(host -> host.define("app.service", APP));
        onBoth(WORKING + "echo backend >/srv/index.html; systemctl enable --now app; systemctl reload nginx");
        awaitBackends();
    }

    /** The backend takes a second to stop, so it has stopped serving when nginx's job is queued. */
    @Test
    void theBackendAndNginxRestartTogether() {
        assertTheBackendReturnsFirst(
                "restart of app and nginx", "systemctl --no-block restart app; systemctl --no-block restart nginx");
    }

    @Test
    void aRequiredBackendCrashes() {
        hosts.forEach(
                host -> host.define("nginx.service.d/app.conf", "[Unit]\nRequires=app.service\nAfter=app.service"));

        assertTheBackendReturnsFirst("crash of app", "systemctl kill -s KILL app");
    }

    @Test
    void aRestartRepairsAnOutage() {
        balancer.deregistrationDelay(Duration.ofMinutes(5)).failHealthChecks();

        double with = repairHostByHost();
        int deregistrations = aws.calls("DeregisterTargets");
        balancer.passHealthChecks();
        hosts.forEach(host -> host.guest().awaitActive(host.unit()));
        removeRollcall();
        balancer.failHealthChecks();
        print("repair of an outage", with, repairHostByHost());

        assertThat(deregistrations).isZero();
        assertThat(hosts).allMatch(host -> host.waits() == 0);
    }

    /** The first host is unlisted for longer than a host waits if it seems to be alone. */
    @Test
    void aRestartBeforeARebootCoversASlowBoot() throws IOException, InterruptedException {
        String command = "systemctl restart nginx && reboot";
        Client client = new Client();

        onBoth("systemd-run sh -c '" + command + "'");
        hosts.get(0)
                .guest()
                .eventually(
                        "a host is off",
                        () -> hosts.stream().anyMatch(host -> host.guest().isOff()));
        for (Host host : hosts.get(0).guest().isOff() ? hosts : List.of(hosts.get(1), hosts.get(0))) {
            host.guest().awaitOff();
            Thread.sleep(Duration.ofSeconds(90).toMillis());
            host.guest().boot().awaitActive(host.unit());
        }

        assertThat(client.finish()).containsOnly(200);
        assertThat(balancer.registered()).hasSize(2);
    }

    private void assertTheBackendReturnsFirst(String scene, String commands) {
        List<String> before = runsOf("nginx");

        double with = failedSecondsUntilNewBackends(commands);
        List<String> meanwhile = runsOf("nginx");
        Client client = new Client();
        awaitNewRuns("nginx", before);
        hosts.forEach(host -> host.guest().awaitActive(host.unit()));
        List<Integer> duringTheTurns = client.finish();
        removeRollcall();
        print(scene, with, failedSecondsUntilNewBackends(commands));

        assertThat(meanwhile).as("nginx still waits for its turn").containsAnyElementsOf(before);
        assertThat(duringTheTurns).containsOnly(200);
        assertThat(hosts).allSatisfy(host -> assertThat(host.journal()).contains("starting app.service", WAITING));
    }

    private double failedSecondsUntilNewBackends(String commands) {
        List<String> before = runsOf("app");
        Client client = new Client();
        onBoth(commands);
        awaitNewRuns("app", before);
        awaitBackends();
        return failedSeconds(client);
    }

    private double repairHostByHost() {
        onBoth(BROKEN + "systemctl reload nginx");
        hosts.forEach(host -> host.guest().eventually("nginx is broken", () -> !serves(host)));
        Client client = new Client();
        onBoth(WORKING + "systemctl restart nginx");
        awaitBackends();
        return failedSeconds(client);
    }

    private void removeRollcall() {
        balancer.deregistrationDelay(Duration.ZERO);
        onBoth("systemctl disable --now " + WebScene.UNIT
                + "; set -a; . /etc/default/elb-presence-nginx; elb-presence --register-only");
    }

    private void onBoth(String commands) {
        hosts.forEach(host -> host.guest().sh(commands));
    }

    private List<String> runsOf(String service) {
        return hosts.stream()
                .map(host -> host.show(service, "MainPID") + "@" + host.guest().address())
                .toList();
    }

    private void awaitNewRuns(String service, List<String> before) {
        hosts.get(0)
                .guest()
                .eventually(
                        service + " has restarted on both hosts",
                        () -> runsOf(service).stream().noneMatch(run -> before.contains(run) || run.startsWith("0@")));
    }

    private void awaitBackends() {
        hosts.forEach(host -> host.guest().eventually("the backend responds", () -> serves(host)));
    }

    private static boolean serves(Host host) {
        return host.guest().run("curl -fs http://127.0.0.1/").out().equals("backend\n");
    }

    private static double failedSeconds(Client client) {
        return client.finish().stream().filter(status -> status != 200).count() / 10.0;
    }

    private static void print(String scene, double with, double without) {
        System.out.printf("%s: %.1f s of traffic failed with Rollcall, and %.1f s without it%n", scene, with, without);
    }
}
