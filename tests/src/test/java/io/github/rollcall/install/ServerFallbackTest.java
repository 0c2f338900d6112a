package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the {@code ExecStopPost} command of {@code server-with-presence.service} with the variables that systemd sets. */
class ServerFallbackTest {
    private static final String UNIT =
            "lib/install/src/main/resources/io/github/rollcall/install/systemd/server-with-presence.service";

    @ParameterizedTest
    @CsvSource({"killed, KILL, true", "exited, 70, true", "exited, 0, false", "exited, 75, false", "exited, 143, false"
    })
    void deregistersAfterAKillOrAnInternalError(String code, String status, boolean deregisters) throws IOException {
        assertThat(fallback(code, status, "60s")).isEqualTo(deregisters ? "--deregister-only --elb=web\n" : "");
    }

    /** A server can exit with 70 itself, and its restart must not wait for a drain. */
    @Test
    void waitsForTheDrainOnlyAfterAKill() throws IOException {
        assertThat(fallback("killed", "KILL", "70s")).isEqualTo("--deregister-only --drain-timeout 70s --elb=web\n");
        assertThat(fallback("exited", "70", "70s")).isEqualTo("--deregister-only --elb=web\n");
    }

    /** Returns the arguments that elb-presence gets. */
    private static String fallback(String code, String status, String drainTimeout) throws IOException {
        Matcher command = Pattern.compile("(?m)^ExecStopPost=-/bin/sh -c '([^']*)'")
                .matcher(Files.readString(ToolRunner.root().resolve(UNIT)));
        assertThat(command.find()).isTrue();
        String script = command.group(1).replace("$$", "$").replace("/usr/local/bin/elb-presence", "/bin/echo");

        ToolRunner.Run run = ToolRunner.command("/bin/sh", "-c", script, "sh", "--elb=web")
                .env("EXIT_CODE", code)
                .env("EXIT_STATUS", status)
                .env("ROLLCALL_DRAIN_TIMEOUT", drainTimeout)
                .run();

        assertThat(run.exit()).as("%s", run).isZero();
        return run.out();
    }
}
