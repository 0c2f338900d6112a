package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** dbus-daemon rejects the dynamic user of {@code server-with-presence}, which therefore cannot request its own stop timeout. */
class StopTimeoutBootTest extends BootScene {
    @Test
    void theServerHasTheUnitsStopTimeout() throws IOException {
        Guest guest = guest(moto.instance().instanceId()).env("AWS_METADATA_SERVICE_TIMEOUT", "20");
        provideCommands(guest, Map.of("elb-presence", "ElbPresence"));
        provideUnits(guest);
        guest.write("/srv/server", "trap 'sleep $(cat /srv/seconds); exit 0' TERM; while :; do sleep 0.1; done\n")
                .write("/etc/default/server-with-presence", """
                        ELB_NAME=%s
                        LEAVE_ON=none
                        ROLLCALL_OPTIONS=--aws-timeout 20s
                        SERVER=/bin/sh /srv/server
                        """.formatted(moto.classic()))
                .write("/etc/systemd/system/server-with-presence.service.d/stop.conf", """
                        [Service]
                        TimeoutStopSec=15s
                        Environment=ROLLCALL_UNIT_STOP_TIMEOUT=15s
                        """)
                .boot();

        assertThat(resultOfStop(guest, 0)).as(guest::logs).isEqualTo("success");
        // A timeout that is unknown counts as 90 seconds, so this server would finish.
        assertThat(resultOfStop(guest, 45)).as(guest::logs).isEqualTo("timeout");
    }

    private static String resultOfStop(Guest guest, int secondsOfServer) {
        return guest.sh("""
                echo %d > /srv/seconds
                chmod -R a+rX /srv; chmod 755 /usr/local/bin/*
                systemctl start server-with-presence
                systemctl stop server-with-presence
                systemctl show --value -p Result server-with-presence
                """.formatted(secondsOfServer)).strip();
    }
}
