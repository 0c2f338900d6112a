package io.github.rollcall.install.boot;

import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.TrafficBalancer;
import io.github.rollcall.install.UnitFile;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;

/** Hosts that run a shipped unit and take turns, behind a load balancer that forwards real requests. */
abstract class TurnScene extends BootScene {
    static final String WAITING = "waiting for its turn";
    static final String SERVER_UNIT = "server-with-presence";

    TrafficBalancer balancer;
    String group;

    /**
     * One instance.
     *
     * @param unit runs elb-presence
     * @param service is the unit that the operator restarts
     */
    record Host(Guest guest, MetadataServer metadata, String unit, String service) {
        String show(String name, String property) {
            return guest.sh("systemctl show --value -p " + property + " " + name)
                    .strip();
        }

        void start() {
            guest.sh("systemctl start " + service + " " + unit);
        }

        /** Returns what elb-presence and systemd have logged for the unit while the commands ran and the unit stopped. */
        String stopBy(String commands) {
            int before = journal().length();
            String process = show(unit, "MainPID");
            guest.sh(commands);
            guest.eventually(
                    unit + " has stopped",
                    () -> !show(unit, "MainPID").equals(process)
                            && !show(unit, "ActiveState").equals("deactivating"));
            return journal().substring(before);
        }

        /** Adds or replaces a file below {@code /etc/systemd/system}. */
        void define(String file, String text) {
            guest.sh(
                    "cd /etc/systemd/system; mkdir -p \"$(dirname '%1$s')\"; cat >'%1$s' <<'UNIT'\n%2$s\nUNIT\nsystemctl daemon-reload"
                            .formatted(file, text));
        }

        void awaitWaiting() {
            guest.eventually("the host waits", () -> show(unit, "StatusText").startsWith(WAITING));
        }

        long waits() {
            return journal().lines().filter(line -> line.contains(WAITING)).count();
        }

        String journal() {
            return guest.sh("journalctl --sync; journalctl -o cat -u " + unit);
        }
    }

    /** Sends ten requests per second through the load balancer. */
    final class Client {
        private final List<Integer> statuses = new CopyOnWriteArrayList<>();
        private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();

        Client() {
            closedAfterwards(thread::shutdownNow);
            Future<?> _ = thread.scheduleAtFixedRate(() -> statuses.add(status()), 0, 100, TimeUnit.MILLISECONDS);
        }

        /** Stops sending, and returns the status of each request. */
        List<Integer> finish() {
            thread.shutdown();
            return List.copyOf(statuses);
        }
    }

    @BeforeEach
    void createTheLoadBalancer() {
        balancer = closedAfterwards(new TrafficBalancer(aws)).deregistrationDelay(Duration.ofSeconds(3));
        group = moto.targetGroup(TargetTypeEnum.INSTANCE);
    }

    Host boot(String address, String unit, String service) throws IOException {
        MetadataServer metadata = metadata(moto.instance().instanceId(), address);
        Guest guest = guest(metadata, address);
        provideCommands(guest, Map.of("elb-presence", "ElbPresence"));
        provideUnits(guest);
        String settings = "TARGET_GROUP=" + group + ":" + vpc.forward(guest, 80) + "\nROLLCALL_DRAIN_TIMEOUT=8s\n";
        guest.env("AWS_METADATA_SERVICE_TIMEOUT", "20")
                .write("/var/log/journal/.keep", "")
                // With this delay, a reload always lasts longer than the pause between two notifications.
                .program("/etc/systemd/system-generators/slow", "#!/bin/sh\n[ ! -e /run/slow ] || sleep 2\n")
                .write("/etc/systemd/system/" + unit + ".service.d/short.conf", "[Service]\nTimeoutStopSec=20s\n")
                .write(
                        "/etc/systemd/system/" + SERVER_UNIT + ".service.d/server-take-turns.conf",
                        UnitFile.serverTakeTurns().text())
                .write("/etc/default/elb-presence-nginx", settings)
                .write(
                        "/etc/default/" + SERVER_UNIT,
                        settings
                                + "ROLLCALL_OPTIONS=--take-turns\nSERVER=/usr/bin/python3 -m http.server --directory /srv 80\n")
                .boot()
                .sh(service.equals("nginx") ? "apt-get update; apt-get install -y nginx" : "true");
        guest.sh("chmod 755 /usr/local/bin/*; systemctl enable --now " + unit);
        guest.eventually(
                "the server responds",
                () -> guest.run("curl -fs http://127.0.0.1/").exit() == 0);
        return new Host(guest, metadata, unit, service);
    }

    int status() {
        try {
            return ((HttpURLConnection) balancer.url().toURL().openConnection(Proxy.NO_PROXY)).getResponseCode();
        } catch (IOException e) {
            return -1;
        }
    }
}
