package io.github.rollcall.harness.traffic;

import io.github.rollcall.harness.aws.StrictAws;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** An event in a fleet that serves requests. The longest scenes come first. */
public enum Scene {
    SCALE_IN("scale-in", 2),
    SPOT("Spot interruption", 2),
    API_DOWN("restart of all hosts while the API is down", 2),
    ROLL("roll that waits for each host", 2),
    HASTY_ROLL("roll that does not wait", 2),
    RESTART_ONE("restart of one host", 2),
    RESTART_ALL("restart of all hosts", 2),
    RESTART_ONLY("restart of the only host", 1);

    private final String title;
    private final int hostCount;

    Scene(String title, int hostCount) {
        this.title = title;
        this.hostCount = hostCount;
    }

    /** Returns the name of the scene in a table. */
    public String title() {
        return title;
    }

    int hostCount() {
        return hostCount;
    }

    /** Returns when every host is in service again or has shut down. */
    void play(StrictAws aws, List<WebHost> hosts, Requests requests)
            throws IOException, InterruptedException, ExecutionException {
        switch (this) {
            case SCALE_IN -> hosts.get(0).scaleIn();
            case SPOT -> hosts.get(0).interruptSpot();
            case RESTART_ONE, RESTART_ONLY -> hosts.get(0).restart(requests).awaitInService();
            case RESTART_ALL -> {
                restartTogether(hosts, requests);
                hosts.forEach(WebHost::awaitInService);
            }
            case API_DOWN -> {
                for (WebHost host : hosts) {
                    host.reportRestarts();
                }
                // The daemons cannot report readiness, so the scene ends when the servers have restarted.
                aws.down(Duration.ofHours(1));
                restartTogether(hosts, requests);
                aws.heal();
            }
            case ROLL -> {
                for (WebHost host : hosts) {
                    host.restart(requests).awaitInService();
                }
            }
            case HASTY_ROLL -> {
                for (WebHost host : hosts) {
                    host.restart(requests);
                }
                hosts.forEach(WebHost::awaitInService);
            }
        }
    }

    private static void restartTogether(List<WebHost> hosts, Requests requests)
            throws InterruptedException, ExecutionException {
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            for (Future<WebHost> restart : hosts.stream()
                    .map(host -> threads.submit(() -> host.restart(requests)))
                    .toList()) {
                restart.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }
}
