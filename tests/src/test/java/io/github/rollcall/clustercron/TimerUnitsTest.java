package io.github.rollcall.clustercron;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The command line of {@code clustercron@.service}, with the settings that the manual shows. */
class TimerUnitsTest {
    private static final Path UNIT = ToolRunner.root().resolve("examples/systemd/clustercron@.service");

    private final Workers group = Workers.shared();
    private final String bucket = Moto.name("jobs");

    @Test
    void theServiceFailsOnlyIfTheJobFails() throws IOException {
        S3StoreTest.S3.createBucket(request -> request.bucket(bucket));

        assertThat(start(group.master(), "failing", "false")).isEqualTo(1);
        assertThat(start(group.master(), "working", "true")).isZero();
        assertThat(start("i-0123", "skipped", "false"))
                .as("not this node's turn")
                .isZero();
    }

    private int start(String instance, String job, String command) throws IOException {
        Map<String, String> settings = new HashMap<>();
        Pattern.compile("(?m)^(CLUSTERCRON_\\w+)=(.*)")
                .matcher(Files.readString(ToolRunner.root().resolve("docs/clustercron.md")))
                .results()
                .forEach(line -> settings.put(
                        line.group(1), line.group(2).replace("BUCKET", bucket).replace("self", group.name())));
        settings.put("CLUSTERCRON_COMMAND", command);
        String line = Files.readString(UNIT)
                .replaceFirst("(?s).*\nExecStart=\\S+ ([^\n]*).*", "$1")
                .replace("%i", job);
        String expanded = Pattern.compile("\\$(\\w+)").matcher(line).replaceAll(name -> settings.get(name.group(1)));
        return Workers.on(instance, Moto.shared().url())
                .env("CLUSTERCRON_STORE", settings.get("CLUSTERCRON_STORE"))
                .args(expanded.split(" "))
                .run()
                .exit();
    }
}
