package io.github.rollcall.elbpresence;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Tests the part of {@code --take-turns} that needs a real command. */
class ElbPresenceTurnTest extends ElbPresenceScene {
    /** If the wait continued, the only host would stay registered. */
    @Test
    void aCrashOfTheServerEndsTheWait() throws IOException {
        String web = moto.classic();
        Path crash = folder.resolve("crash");
        String server = "until [ -e \"$0\" ]; do sleep 0.1; done; exit 3";
        Run run = started("--take-turns", "--elb", web, "--", "sh", "-c", server, crash.toString());
        run.says("ready").signal("TERM");
        run.says("waiting for its turn");

        Files.createFile(crash);

        assertThat(run.exit()).as("%s", run).isEqualTo(3);
        assertThat(moto.members(web)).as("%s", run).isEmpty();
    }
}
