package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.elbpresence.LaunchedServer;
import io.github.rollcall.harness.CheckReport;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Runs real servers and their settings in {@code server-with-presence}. All steps share one guest. */
class WrappedServerBootTest extends BootScene {
    private static final String FOLDER = "/var/lib/server-with-presence";
    private static final String SETTINGS = "/etc/systemd/system/server-with-presence.service.d/settings.conf";

    private Guest guest;
    private String balancer;

    @Test
    void theUnitStopsALaunchedServerAndIsCheckedAsSystemdReadsIt() throws IOException {
        boot();
        stopsInOrder(LaunchedServer.NPM_START);
        stopsInOrder(LaunchedServer.SCRIPT_WITHOUT_EXEC);
        agreesWithSystemdAboutComments();
        aCommentStartsNoOtherFile();
        warnsAboutTheWatchdog();
    }

    private void boot() throws IOException {
        String id = moto.instance().instanceId();
        balancer = moto.classic();
        guest = guest(id).env("AWS_METADATA_SERVICE_TIMEOUT", "20");
        provideCommands(guest, Map.of("elb-presence", "ElbPresence"));
        provideUnits(guest);
        for (Map.Entry<String, String> file : LaunchedServer.FILES.entrySet()) {
            guest.write("/srv/app/" + file.getKey(), file.getValue());
        }
        guest.bind(LaunchedServer.node(), "/opt/node")
                .bind(LaunchedServer.modules("python3-gunicorn"), "/opt/gunicorn")
                .bind(LaunchedServer.modules("python3-packaging"), "/opt/packaging")
                .write("/etc/systemd/system/server-with-presence.service.d/app.conf", """
                        [Service]
                        Environment=PORT=8080 PATH=/opt/node/bin:/usr/bin:/bin PYTHONPATH=/opt/gunicorn:/opt/packaging
                        # The default of this Node.js is a file in the folder into which it was fetched.
                        Environment=OPENSSL_CONF=/dev/null
                        Environment=HOME=%1$s
                        WorkingDirectory=%1$s
                        ExecStartPre=/bin/sh -c 'rm -f cleaned requested; cp -r /srv/app/. .'
                        """.formatted(FOLDER))
                .boot()
                .sh("chmod -R a+rX /srv; chmod 755 /usr/local/bin/*");
    }

    private void stopsInOrder(LaunchedServer server) {
        String result = guest.sh("""
                cat > /etc/default/server-with-presence <<'END'
                ELB_NAME=%s
                LEAVE_ON=none
                ROLLCALL_OPTIONS=--aws-timeout 20s
                SERVER=%s
                END
                systemctl start server-with-presence
                curl -fs --retry 120 --retry-delay 1 --retry-connrefused -o /dev/null 127.0.0.1:8080
                cd %s
                curl -s 127.0.0.1:8080/slow &
                timeout 120 sh -c 'until [ -e requested ]; do sleep 0.1; done'
                systemctl stop server-with-presence
                wait; echo; ls cleaned; systemctl show --value -p Result server-with-presence
                """.formatted(balancer, server.command(), FOLDER));

        assertThat(result.lines()).as(guest::logs).containsExactly("done", "cleaned", "success");
        assertThat(moto.members(balancer)).isEmpty();
    }

    private void agreesWithSystemdAboutComments() {
        // A soft drain would extend the stop timeout.
        guest.sh("sed -i 's/^ROLLCALL_OPTIONS=/&--no-soft-drain /' /etc/default/server-with-presence");
        Run check = checkWith("""
                TimeoutStopSec=90
                TimeoutStopSec=180 # for the drain
                Environment=A=b # don't change this
                ReadWritePaths=/srv # uploads
                LimitNOFILE=65536 # many sockets
                KillSignal=SIGQUIT # for nginx
                WatchdogSec=30s # restart a hung server
                """);

        assertThat(guest.sh("systemctl show --value -p TimeoutStopUSec server-with-presence"))
                .isEqualTo("1min 30s\n");
        assertThat(check.exit()).as("%s", check).isZero();
        assertThat(CheckReport.of(check).row("stop timeout").detail()).startsWith("TimeoutStopSec is 90s");
        assertThat(CheckReport.of(check).row("unit values").detail())
                .contains(IntStream.rangeClosed(3, 8)
                        .mapToObj(line -> "line " + line + " of " + SETTINGS)
                        .toList())
                .doesNotContain("line 2 ");
        assertThat(check.out()).doesNotContain("stop signal", "\"watchdog\"");
    }

    /** The comment is how {@code systemctl cat} starts a file. systemd prints the drop-in's name in quotes. */
    private void aCommentStartsNoOtherFile() {
        String pasted = "'/etc/systemd/system/server-with-presence.service.d/z \\x2d$\tö.conf'";
        guest.sh("""
                cat > %s <<'END'
                # %s
                [Service]
                ExecStart=
                ExecStart=/usr/local/bin/elb-presence --elb %s --aws-timeout 20s -- sleep 1000
                Nice=none
                END
                """.formatted(pasted, SETTINGS, balancer));

        // systemd keeps the list of drop-ins only for a unit that stays loaded.
        guest.sh("systemctl enable server-with-presence");
        Run check = checkWith("Restart=\n");
        guest.sh("rm " + pasted);
        Run deleted = guest.run("elb-presence --check-unit server-with-presence");

        assertThat(check.exit()).as("%s", check).isZero();
        assertThat(CheckReport.of(check).row("unit values").detail())
                .contains("line 2 of " + SETTINGS, "line 5 of /etc/systemd/system/server-with-presence.service.d/z ")
                .doesNotContain("line 4 ");
        assertThat(deleted.exit()).as("%s", deleted).isEqualTo(69);
        assertThat(deleted.out()).contains("systemctl daemon-reload");
    }

    private void warnsAboutTheWatchdog() {
        Run check = checkWith("WatchdogSec=30s\n");

        assertThat(check.exit()).as("%s", check).isZero();
        assertThat(CheckReport.of(check).row("watchdog").remedy()).contains("elb-presence@");
        assertThat(check.out()).doesNotContain("unit values", "stop timeout");
    }

    private Run checkWith(String settings) {
        guest.sh("cat > " + SETTINGS + " <<'END'\n[Service]\n" + settings + "END\nsystemctl daemon-reload");
        return guest.run("elb-presence --check-unit server-with-presence --json");
    }
}
