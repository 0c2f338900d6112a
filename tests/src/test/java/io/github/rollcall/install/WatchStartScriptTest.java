package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the Ansible role's {@code watch-start.sh} with a scripted systemd, whose clock advances at each {@code sleep}. */
class WatchStartScriptTest {
    private static final String SYSTEMCTL =
            """
            #!/bin/sh
            read -r state start status <"${0%/*}/seconds"
            case $4 in
              ActiveState) echo "$state" ;;
              ExecMainStartTimestampMonotonic) echo "$start" ;;
              ExecMainExitTimestampMonotonic) if [ "$status" = 0 ]; then echo 0; else echo "$start"; fi ;;
              ExecMainStatus) echo "$status" ;;
            esac
            """;

    /** The last line remains. */
    private static final String SLEEP = "#!/bin/sh\nsed -i '1{$!d}' \"${0%/*}/seconds\"\n";

    @TempDir
    private Path folder;

    /** Each phase has its seconds, the unit's state, the number of its process, and that process's exit code. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            started  | 2 activating 1 0, 1 active 1 0                                          | 0
            started  | 2 activating 1 0, 1 failed 1 64                                         | 1
            started  | 2 activating 1 0, 1 activating 2 78                                     | 0
            retrying | 2 activating 1 78, 2 activating 2 0, 1 activating 2 78                  | 1
            retrying | 2 activating 1 78, 2 activating 2 69, 1 active 3 0                      | 0
            retrying | 2 activating 1 0, 2 activating 1 78, 2 activating 2 0, 1 active 2 0     | 0
            retrying | 40 activating 1 0, 120 activating 2 0, 1 activating 2 78                | 1
            """)
    void onlyAFailureWithThePresentSettingsFailsThePlay(String history, String phases, int exit) throws IOException {
        List<String> seconds = new ArrayList<>();
        for (String phase : phases.split(", ", -1)) {
            String[] parts = phase.split(" ", 2);
            seconds.addAll(Collections.nCopies(Integer.parseInt(parts[0]), parts[1]));
        }
        Files.write(folder.resolve("seconds"), seconds);
        Programs.write(folder.resolve("systemctl"), SYSTEMCTL);
        Programs.write(folder.resolve("sleep"), SLEEP);
        Path script = ToolRunner.root().resolve("examples/ansible/roles/rollcall/files/watch-start.sh");

        Run run = ToolRunner.command("sh", script.toString(), "web", history)
                .env("PATH", folder + ":/usr/bin:/bin")
                .start();

        assertThat(run.exit(ToolRunner.LONG_PATIENCE)).as("%s", run).isEqualTo(exit);
    }
}
