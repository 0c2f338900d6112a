package io.github.rollcall.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code examples/operator/reboot.sh} against a host that goes through a list of states. {@code DeployGuideTest} reboots a real one. */
@Tag("command")
class RebootScriptTest {
    /** The first line of the file {@code states} has the host's boot ID and systemd's state, or {@code off}. */
    private static final String SSH = """
            #!/bin/sh
            for command; do :; done
            IFS=: read -r id STATE <states
            [ "$id" != off ] || exit 255
            echo "$id" >boot_id
            echo "a line from a login script, $$"
            export STATE
            exec sh -c "$(echo "$command" | sed 's|/proc/sys/kernel/random/||')"
            """;

    /** Each pause lasts 100 seconds, and leads to the next state. The last state stays. */
    private static final String SLEEP = "#!/bin/sh\necho >>pauses\nsed -i '1{$!d}' states\n";

    private static final String DATE = "#!/bin/sh\necho $(($(wc -l <pauses) * 100))\n";

    @ParameterizedTest
    @CsvSource(textBlock = """
            # exit code of sudo, states after the request,                           exit code, pauses
            0,                   old:running old:stopping off new:starting new:running, 0,      5
            255,                 off new:degraded,                                      0,      2
            1,                   new:running,                                           1,      0
            0,                   old:running,                                           75,     9
            0,                   off,                                                   75,     9
            0,                   off new:maintenance,                                   75,     9
            """)
    void itSucceedsOnlyAfterANewBootHasFinished(int sudo, String states, int exit, int pauses, @TempDir Path folder)
            throws IOException {
        Programs.write(folder.resolve("ssh"), SSH);
        Programs.write(folder.resolve("sleep"), SLEEP);
        Programs.write(folder.resolve("date"), DATE);
        Programs.write(folder.resolve("sudo"), "#!/bin/sh\nexit " + sudo + "\n");
        Programs.write(folder.resolve("systemctl"), "#!/bin/sh\necho $STATE\n[ $STATE = running ]\n");
        Files.write(folder.resolve("states"), List.of(("old:running " + states).split(" ", -1)));
        Files.createFile(folder.resolve("pauses"));

        Run run = ToolRunner.command(ToolRunner.root() + "/examples/operator/reboot.sh", "host")
                .env("PATH", folder + ":/usr/bin:/bin")
                .start(folder, "");

        assertThat(run.exit()).as("%s", run).isEqualTo(exit);
        assertThat(Files.readAllLines(folder.resolve("pauses"))).hasSize(pauses);
    }
}
