package io.github.rollcall.containers;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.containers.docker.DockerContainers;
import io.github.rollcall.containers.watch.ContainerWatcherTest;
import io.github.rollcall.ec2.IdentityOptions;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.process.Monitoring;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.Shutdown;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@link EtcdPresenceService} without Docker. */
class EtcdPresenceServiceTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    @Command
    private static final class Options {
        @Mixin
        private EtcdOptions etcd;
    }

    @Test
    void memoryThatRunsOutEndsItByThatError() {
        OutOfMemoryError full = new OutOfMemoryError("for a test");
        Options options = new Options();
        new CommandLine(options).parseArgs("--endpoints", "http://127.0.0.1:1");
        EtcdPresenceService service = new EtcdPresenceService(
                new DockerContainers("tcp://127.0.0.1:1", Map.of(), TIMEOUT),
                options.etcd.connect(TIMEOUT),
                ContainerWatcherTest.options("--container", "web", "--stop-timeout", Durations.format(TIMEOUT)),
                new DiscoveryOptions(),
                new IdentityOptions(),
                new DrainOptions(),
                Monitoring.none(),
                // What its thread comes to when etcd does not answer.
                new Shutdown(
                        System::nanoTime,
                        (time, stopped) -> {
                            throw full;
                        },
                        code -> {}));

        assertThatThrownBy(service::run).isSameAs(full);
    }
}
