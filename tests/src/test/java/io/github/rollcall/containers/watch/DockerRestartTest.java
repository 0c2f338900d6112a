package io.github.rollcall.containers.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.containers.EtcdPresenceScene;
import io.github.rollcall.containers.docker.DockerContainers;
import io.github.rollcall.containers.docker.RunningContainer;
import io.github.rollcall.harness.DockerProxy;
import io.github.rollcall.harness.DockerServer;
import io.github.rollcall.tool.Shutdown;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A Docker that stops still sends events, but responds to no request. Requests do not time out in these tests. */
@Tag("servers")
class DockerRestartTest extends EtcdPresenceScene {
    private volatile Map<String, String> states = Map.of();

    private void watch(String host) {
        Shutdown shutdown = Shutdown.byCode();
        ContainerWatcher watcher = new ContainerWatcher(
                new DockerContainers(host, Map.of(), Duration.ofHours(1)),
                ContainerWatcherTest.options(
                        "--container", web + "," + db, "--interval", "1h", "--withdraw-on-stop-signal"),
                container -> false,
                containers -> {},
                shutdown);
        closed(() -> shutdown.request("the test is over"));
        new Thread(() -> watcher.run(containers -> states =
                        containers.stream().collect(Collectors.toMap(RunningContainer::name, RunningContainer::state))))
                .start();
        await().until(() -> states.containsKey(web));
    }

    private void awaitStates(Map<String, String> expected) {
        await().untilAsserted(() -> assertThat(states).isEqualTo(expected));
    }

    @Test
    void containersAreWithdrawnWhileAListingHangs() {
        DockerProxy proxy = closed(DockerProxy.before(docker()));
        container(web);
        container(db);
        watch(proxy.host());
        proxy.holdLists();
        // Process 1 ignores a signal for which it has no handler.
        docker().docker("kill", "--signal", "HUP", web);
        await().until(() -> proxy.listsHeld() > 0);

        docker().docker("kill", db);
        awaitStates(Map.of(web, "running"));
        docker().docker("kill", "--signal", "TERM", web);
        awaitStates(Map.of(web, "stopping"));
        docker().docker("restart", "-t", "0", web);
        awaitStates(Map.of());

        proxy.letListsGo();
        awaitStates(Map.of(web, "running"));
    }

    /** Docker 28 waits 5 seconds for an open stream of events, and then logs an error. Docker 20.10 does not wait. */
    @Test
    void aDockerThatStopsDoesNotWaitForTheStreamOfEvents() throws IOException {
        DockerServer server = closed(DockerServer.start());
        server.runContainer(web, "--restart", "always");
        watch(server.host());

        server.stop();

        assertThat(server.logAfterExit())
                .contains("Daemon shutdown complete")
                .doesNotContain("Error shutting down http server");
        awaitStates(Map.of());
        server.startAgain();
        awaitStates(Map.of(web, "running"));
    }
}
