package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.harness.Programs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProgramTest {
    @TempDir
    private Path folder;

    @Test
    void aProgramThatIsBrieflyOpenForWritingIsAwaited() throws Exception {
        Path launcher = Programs.write(folder.resolve("launcher"), "#!/bin/sh\necho started\n");
        Process holder = new ProcessBuilder("sh", "-c", "exec 3>>\"$0\"; echo; sleep 0.5", launcher.toString()).start();
        assertThat(holder.getInputStream().read()).isEqualTo('\n');

        assertThat(Program.run(List.of(launcher.toString()))).isEqualTo("started\n");
    }

    @Test
    void aMissingProgramFails() {
        assertThatThrownBy(() -> Program.run(List.of(folder + "/missing")))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("missing");
    }
}
