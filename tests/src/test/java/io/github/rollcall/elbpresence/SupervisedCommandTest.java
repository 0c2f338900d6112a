package io.github.rollcall.elbpresence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.Shutdown;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SupervisedCommandTest {
    @ParameterizedTest
    @CsvSource({"true, true, true", "true, false, false", "false, true, false"})
    void warnsOnlyIfTheToolAndTheCommandAreStoppedTogether(boolean toTool, boolean toCommand, boolean warns) {
        String log = InProcess.logOf(() -> {
            Shutdown shutdown = Shutdown.byCode();
            SupervisedCommand command = new SupervisedCommand(
                    List.of("sh", "-c", toCommand ? "kill -TERM $$" : "exec sleep 600"), shutdown, () -> {});
            // The exit of the command can be noticed before the signal.
            await().until(() -> !toCommand || !command.isRunning());
            if (toTool) {
                shutdown.signalled("TERM", Log.of("test"));
            }

            assertThat(command.stop(0)).isEqualTo(143);
        });

        assertThat(log.matches("(?s).*warning.*KillMode=mixed.*stopasgroup.*")).isEqualTo(warns);
    }
}
