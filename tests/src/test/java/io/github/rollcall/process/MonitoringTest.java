package io.github.rollcall.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.NotifySocket;
import io.github.rollcall.tool.Tool;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine.Command;

/** {@link Monitoring} before a socket of systemd's that is not there yet. */
@Tag("each-jdk")
class MonitoringTest {
    @Command(name = "alive")
    private static final class Alive extends Tool {
        @Override
        public Integer call() {
            Monitoring monitoring = new Monitoring("alive", null, environment());
            var shutdown = stopOnSignals();
            while (shutdown.sleepUnlessStopped(Duration.ofMillis(20))) {
                monitoring.ready("");
            }
            return 0;
        }
    }

    @Test
    void whatCannotBeDeliveredIsLoggedOnceAndWhenItCanBe(@TempDir Path folder) {
        Run run = InProcess.of(Alive::new)
                .env("NOTIFY_SOCKET", folder.resolve("notify").toString())
                .start()
                .says("notification failed: ");
        await().during(Duration.ofMillis(200)).until(run::isAlive);

        try (NotifySocket systemd = new NotifySocket(folder)) {
            await().until(() -> systemd.said().contains("READY=1"));
            run.says("systemd: recovered").signal("TERM").exit();
        }

        assertThat(run.count("notification failed")).isOne();
        assertThat(run.err()).contains("No such file or directory").doesNotContain("Exception");
    }
}
