package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the {@code ExecStopPost} command of {@code server-with-presence.service} with the variables that systemd sets. */
class ServerFallbackTest {
    private static final String UNIT =
            "lib/src/main/resources/io/github/rollcall/install/systemd/server-with-presence.service";

    @ParameterizedTest
    @CsvSource({"killed, KILL, true", "exited, 70, true", "exited, 0, false", "exited, 75, false", "exited, 143, false"
    })
    void deregistersAfterAKillOrAnInternalError(String code, String status, boolean deregisters) throws IOException {
        Matcher command = Pattern.compile("(?m)^ExecStopPost=-/bin/sh -c '([^']*)'")
                .matcher(Files.readString(ToolRunner.root().resolve(UNIT)));
        assertThat(command.find()).isTrue();
        String script = command.group(1).replace("$$", "$").replace("/usr/local/bin/elb-presence", "/bin/echo");

        ToolRunner.Run run = ToolRunner.command("/bin/sh", "-c", script, "sh", "--elb=web")
                .env("EXIT_CODE", code)
                .env("EXIT_STATUS", status)
                .run();

        assertThat(run.out()).as("%s", run).isEqualTo(deregisters ? "--deregister-only --elb=web\n" : "");
    }
}
