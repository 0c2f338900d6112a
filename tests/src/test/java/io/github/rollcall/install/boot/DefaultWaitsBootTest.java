package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Stops elb-presence under systemd, with AWS's default deregistration delay. All steps share two guests. */
@Tag("elb-presence")
class DefaultWaitsBootTest extends TurnScene {
    @Test
    void aStopLosesNoRequestAndSucceeds() throws IOException {
        balancer.deregistrationDelay(Duration.ofMinutes(5)).propagation(Duration.ofSeconds(3));
        Host following = boot("192.0.2.10", WebScene.UNIT, "nginx");
        Host serving = boot("192.0.2.11", SERVER_UNIT, SERVER_UNIT);
        // This wait exceeds the unit's TimeoutStopSec of 20 seconds.
        serving.stopBy("sed -i '/^ROLLCALL_OPTIONS=/d; s/=8s/=25s/' /etc/default/" + SERVER_UNIT + "; systemctl stop "
                + SERVER_UNIT);
        serving.start();
        Client client = new Client();

        for (Host host : new Host[] {following, serving}) {
            assertThat(host.stopBy("systemctl stop " + host.service()))
                    .contains("the wait has ended")
                    .doesNotContain("error", "Failed", "timed out");
            assertThat(host.show(host.unit(), "Result")).isEqualTo("success");
            host.start();
        }

        assertThat(client.finish()).containsOnly(200);
        assertThat(serving.guest()
                        .sh("cat /var/lib/" + SERVER_UNIT + "/.takes-no-turns")
                        .strip())
                .isEqualTo(serving.show(SERVER_UNIT, "InvocationID"));
        theWaitDependsOnTheUnit(following.guest());
    }

    private void theWaitDependsOnTheUnit(Guest guest) {
        assertThat(checkIn(guest, "-p TimeoutStopSec=16s -p User=nobody")).contains("a stop waits 8s");
        assertThat(checkIn(guest, "-p TimeoutStopSec=infinity")).contains("a stop waits 30s");
        assertThat(checkIn(guest, "-p TimeoutStopSec=16s -p NotifyAccess=main")).contains("a stop waits 30s");
        assertThat(checkIn(guest, "-p NotifyAccess=main timeout 1h")).contains("a stop waits 5s");
    }

    /** Runs the check in a temporary unit. The arguments are its properties, and can end with a launcher. */
    private String checkIn(Guest guest, String arguments) {
        return guest.run("systemd-run --quiet --wait --pipe " + arguments
                        + " /usr/local/bin/elb-presence --target-group " + group + " --check -- true")
                .out();
    }
}
