package io.github.rollcall.containers;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What is logged, on every JDK: newer ones have warnings of their own, which are no lines of ours. */
class EtcdPresenceJsonLogTest extends EtcdPresenceScene {
    @Test
    @Tag("each-jdk")
    void everyLineIsJsonWithATimeOfOneForm() {
        container(web, "-p", "80");
        ToolRunner.Run run = processStarted("--container", web, "--log-format", "json", "--http", "127.0.0.1:0");
        run.says("\"event\":\"ready\"");
        run.signal("TERM").exit();

        List<JsonObject> lines = run.err()
                .lines()
                .map(line -> JsonParser.parseString(line).getAsJsonObject())
                .toList();

        assertThat(lines)
                .hasSizeGreaterThan(3)
                .allSatisfy(line -> assertThat(line.get("time").getAsString())
                        .matches("\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{3}Z"));
    }

    @Test
    @Tag("each-jdk")
    void noConnectionTakesThePlaceOfAClosedStream() throws IOException {
        container(web, "-p", "80");
        ToolRunner.Run run = closed(process("--container", web)
                .under("/bin/sh", "-c", "exec \"$@\" <&- >&- 2>&-", "sh")
                .start());
        awaitKeys(keys(web, "80"));

        Path files = Path.of("/proc/" + run.handle().pid() + "/fd");
        for (String stream : List.of("0", "1", "2")) {
            assertThat(Files.readSymbolicLink(files.resolve(stream)).toString()).doesNotContain("socket");
        }
    }
}
