package io.github.rollcall.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** After a command, {@code --check} is that command's argument, so the command runs. */
class CheckHelpTest {
    @ParameterizedTest
    @ValueSource(strings = {"ElbPresence", "ClusterCron"})
    void aToolThatRunsACommandSaysWhereTheOptionBelongs(String tool) {
        String help = InProcess.script(tool).args("--help").run().out();

        assertThat(help).containsIgnoringWhitespaces("put --check before the command");
    }
}
