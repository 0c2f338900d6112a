package io.github.rollcall.containers;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The options that etcd-presence.service passes, depending on the variables in /etc/default/etcd-presence. */
class EtcdPresenceUnitTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            OTHER=                | --leave-on spot,scale-in --all
            LEAVE_ON=none         | --leave-on none --all
            LEAVE_ON=spot         | --leave-on spot --all
            LEAVE=                | --all
            LEAVE=--leave-on spot | --leave-on spot --all
            """)
    void bothVariablesSetTheNotices(String line, String options) throws IOException {
        String unit = Files.readString(ToolRunner.root().resolve("examples/systemd/etcd-presence.service"));
        String preset = unit.replaceFirst("(?s).*\nEnvironment=\"(.*?)\"\n.*", "$1");
        String script = unit.replaceFirst("(?s).*\nExecStart=/bin/sh -c '(.*?)' sh \\$PRESENCE\n.*", "$1")
                .replace("$$", "$")
                .replace("/usr/local/bin/etcd-presence", "echo");

        assertThat(ToolRunner.command("env", preset, line, "sh", "-c", script, "sh", "--all")
                        .run()
                        .out())
                .isEqualTo(options + "\n");
    }
}
