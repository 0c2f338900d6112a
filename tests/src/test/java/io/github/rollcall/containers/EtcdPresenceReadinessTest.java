package io.github.rollcall.containers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.containers.docker.DockerContainers;
import io.github.rollcall.containers.watch.ContainerWatcherTest;
import io.github.rollcall.ec2.IdentityOptions;
import io.github.rollcall.process.Monitoring;
import io.github.rollcall.tool.Shutdown;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The readiness of {@link EtcdPresenceService} between Docker's first list and the first write. */
class EtcdPresenceReadinessTest extends EtcdPresenceScene {
    @Test
    void itIsNotReadyBeforeTheFirstKeysAreWritten() {
        container(web, "-p", "80");
        Shutdown shutdown = Shutdown.byCode();
        EtcdPresenceService service = new EtcdPresenceService(
                new DockerContainers(docker().host(), Map.of(), Duration.ofSeconds(30)),
                etcd().connect(),
                ContainerWatcherTest.options("--container", web, "--root", root),
                new DiscoveryOptions(),
                new IdentityOptions(),
                new DrainOptions(),
                Monitoring.none(),
                shutdown);
        closed(() -> shutdown.request("the end of the test"));
        CompletableFuture<Integer> exit;

        // The service publishes under its own lock, so this holds it after it has listed the containers.
        synchronized (service) {
            exit = CompletableFuture.supplyAsync(service::run, task -> new Thread(task).start());
            await().until(() -> service.summary(service.status()).stream()
                    .anyMatch(fact -> fact.name().equals("Last sync")));
            assertThat(service.notReadyBecause()).isEqualTo("the keys are not written yet");
        }

        await().until(() -> service.notReadyBecause() == null);
        assertThat(etcd().all(root + "/")).isEqualTo(keys(web, "80"));
        shutdown.request("done");
        assertThat(exit.join()).isZero();
    }
}
