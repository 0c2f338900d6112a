package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.compatibility.PreviousRelease;
import io.github.rollcall.install.UnitFile;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Lets systemd start and stop the units with tools that only record their arguments. */
class UnitSettingsBootTest extends BootScene {
    private record Unit(String name, String settingsFile) {}

    private static final Unit FOLLOWER = new Unit("elb-presence@app", "elb-presence-app");
    private static final Unit SERVER = new Unit("server-with-presence", "server-with-presence");
    private static final Unit MANAGER = new Unit("lbmanager", "lbmanager");
    private static final Unit WATCH = new Unit("etcd-watch", "etcd-in-group");
    private static final List<Unit> UNITS = List.of(FOLLOWER, SERVER, MANAGER, WATCH);

    /** SIGTERM kills this program, so a stop also runs the unit's clean-up command. */
    private static final String RECORDER = """
            #!/bin/sh
            IFS='|'
            echo "$*"
            [ "$1" = --deregister-only ] || exec sleep infinity
            """;

    private static final String OLD_SETTINGS = """
            SERVER=serve "a b" * $HOME ;
            OPTIONS=--drain-timeout 3m 'a b'
            ROLLCALL_WATCH_OPTIONS=--http [::]:1
            LEAVE_ON=spot, rebalance
            DRAIN_TIMEOUT=1s
            HTTP=:1
            """;

    private Guest guest;

    @Test
    void onlyTheVariablesChangeTheCommands() throws IOException {
        boot();
        for (Unit unit : UNITS) {
            assertSameAsReleased(unit, OLD_SETTINGS, "");
            assertSameAsReleased(unit, "ROLLCALL_OPTIONS=", "");
            assertSameAsReleased(
                    unit,
                    OLD_SETTINGS,
                    "ExecStart=\nExecStart=/usr/local/bin/elb-presence --leave-on ${LEAVE_ON} $OPTIONS");
        }

        // The tool replaces an empty value with the unit's default, which UnitVariablesTest verifies.
        assertThat(calls("current", FOLLOWER, "", "Environment="))
                .containsExactly("--drain-timeout||--leave-on|", "--deregister-only|--drain-timeout|60s");
        assertThat(calls("current", SERVER, "ROLLCALL_DRAIN_TIMEOUT=", ""))
                .containsExactly("--drain-timeout||--leave-on|spot,scale-in|--", "--deregister-only");

        String settings = "ROLLCALL_DRAIN_TIMEOUT=3m\nROLLCALL_HTTP=[::]:9\nLEAVE_ON=none\nSERVER=serve\n";
        assertThat(calls("current", FOLLOWER, settings + "OPTIONS=--elb a", ""))
                .containsExactly(
                        "--drain-timeout|3m|--leave-on|none|--elb|a", "--deregister-only|--drain-timeout|3m|--elb|a");
        assertThat(calls("current", SERVER, settings + "ROLLCALL_OPTIONS=--elb a", ""))
                .containsExactly(
                        "--drain-timeout|3m|--leave-on|none|--elb|a|--|serve",
                        "--deregister-only|--drain-timeout|3m|--elb|a");
        assertThat(calls("current", MANAGER, settings + "ROLLCALL_OPTIONS=--config-path '/a b' *", ""))
                .containsExactly("--ha|--http|[::]:9|--config-path|/a b|*");
        assertThat(calls("current", WATCH, settings, "")).containsExactly("--watch|--leave-on|none|--http|[::]:9");
    }

    @Test
    void aUnitWithoutItsScriptsFailsAtItsStart() throws IOException {
        guest = guest("i-0123456789abcdef0");
        provideUnits(guest);
        guest.write("/etc/systemd/system/app.service", "[Service]\nExecStart=sleep infinity\n")
                .write(
                        "/etc/systemd/system/server-with-presence.service.d/turns.conf",
                        UnitFile.serverTakeTurns().text())
                .boot()
                .sh("groupadd docker; cd /usr/local/libexec/rollcall; rm */watch-turn.sh */hand-over.sh");
        List<String> units =
                List.of("elb-presence@app", "server-with-presence", "lbmanager-announce@app", "etcd-presence");

        for (String unit : units) {
            guest.sh("touch /etc/default/" + unit.replace('@', '-'));
            assertThat(failedStart(unit)).containsPattern("/(watch-turn|hand-over).sh is missing");
        }
        guest.sh("rm -r /usr/local/libexec/rollcall");
        for (String unit : units) {
            assertThat(failedStart(unit)).containsPattern("require-scripts.sh.*No such file");
        }
    }

    /**
     * Returns the journal of a start that must fail. It does not filter by unit, because journald cannot find the unit of
     * a process that has already exited.
     */
    private String failedStart(String unit) {
        String newEntries = "journalctl --sync; journalctl -o cat --cursor-file /run/cursor";
        guest.sh(newEntries);
        assertThat(guest.run("systemctl start " + unit).exit()).as(unit).isNotZero();
        return guest.sh("systemctl stop " + unit + "; " + newEntries);
    }

    private void boot() throws IOException {
        guest = guest("i-0123456789abcdef0");
        provideScripts(guest);
        for (Unit unit : UNITS) {
            String file = unit.name().replace("@app", "@") + ".service";
            guest.write("/root/current/" + file, UnitFile.shipped(file).text())
                    .write(
                            "/root/released/" + file,
                            PreviousRelease.file(
                                    "lib/install/src/main/resources/io/github/rollcall/install/systemd/" + file));
        }
        for (String tool : List.of("elb-presence", "lbmanager", "etcd-aws-cluster")) {
            guest.program("/usr/local/bin/" + tool, RECORDER);
        }
        guest.write("/etc/systemd/system/app.service", "[Service]\nExecStart=sleep infinity\n")
                .boot()
                .sh("chmod 755 /usr/local/bin/*; useradd --system etcd");
    }

    private void assertSameAsReleased(Unit unit, String settings, String dropIn) {
        assertThat(calls("current", unit, settings, dropIn))
                .as("%s with %s and %s", unit, settings, dropIn)
                .isEqualTo(calls("released", unit, settings, dropIn));
    }

    /** Returns the arguments of each command that a start and a stop run. */
    private List<String> calls(String version, Unit unit, String settings, String dropIn) {
        return guest.sh("""
                        cd /etc/systemd/system; cp /root/%s/* .; unit=%s.service; mkdir -p $unit.d
                        cat > /etc/default/%s <<'END'
                        %s
                        END
                        cat > $unit.d/override.conf <<'END'
                        [Unit]
                        StartLimitIntervalSec=0
                        [Service]
                        StandardOutput=append:/run/calls
                        %s
                        END
                        rm -f /run/calls; systemctl daemon-reload; systemctl start --no-block $unit
                        timeout 120 sh -c 'until [ -s /run/calls ]; do sleep 0.1; done'
                        systemctl stop $unit; cat /run/calls
                        """.formatted(version, unit.name(), unit.settingsFile(), settings, dropIn))
                .lines()
                .toList();
    }
}
