package io.github.rollcall.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the web guide's command reports every failed step to the roll. {@code WebGroupGuideTest} runs the real roll. */
@Tag("elb-presence")
class DeploymentLoopTest {
    /** Runs the command of the roll once. */
    private static final String ROLLCALL = "#!/bin/sh\nshift 3\nexec \"$@\"\n";

    private static final String SSH = "#!/bin/sh\nexec bash -c \"$2\"\n";

    /** Prints the step instead of running it. */
    private static final String SUDO = "#!/bin/sh\nprintf '%s ' \"$1\"\n[ \"$1\" != \"$FAILING\" ]\n";

    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource(textBlock = """
            # failing step, exit code, output
            none,           0,         copy restart
            copy,           1,         copy
            restart,        1,         copy restart
            """)
    void theLoopStopsAtTheFirstFailure(String failing, int exit, String output) throws IOException {
        Programs.write(folder.resolve("rollcall"), ROLLCALL);
        Programs.write(folder.resolve("ssh"), SSH);
        Programs.write(folder.resolve("sudo"), SUDO);
        String roll = Page.named("web-group.md").blocks().stream()
                .filter(block -> block.contains("rollcall roll"))
                .findFirst()
                .orElseThrow()
                .replace("COMMANDS", "sudo copy | cat && sudo restart");

        Run run = ToolRunner.command("sh", "-c", roll)
                .env("PATH", folder + ":/usr/bin:/bin")
                .env("FAILING", failing)
                .start(folder, "");

        assertThat(run.exit()).as("%s", run).isEqualTo(exit);
        assertThat(run.out().strip()).isEqualTo(output);
    }
}
