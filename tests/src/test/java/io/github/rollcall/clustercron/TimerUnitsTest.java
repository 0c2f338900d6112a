package io.github.rollcall.clustercron;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command line of {@code clustercron@.service}, with the settings that the manual shows. */
class TimerUnitsTest {
    private static final Path UNIT = ToolRunner.root().resolve("examples/systemd/clustercron@.service");

    private final Workers group = Workers.shared();
    private final String bucket = Moto.name("jobs");

    @TempDir
    Path folder;

    TimerUnitsTest() {
        S3StoreTest.S3.createBucket(request -> request.bucket(bucket));
    }

    @Test
    void theServiceFailsOnlyIfTheJobFails() throws IOException {
        assertThat(service(group.master(), "failing", "false").run().exit()).isEqualTo(1);
        assertThat(service(group.master(), "working", "true").run().exit()).isZero();
        assertThat(service("i-0123", "skipped", "false").run().exit())
                .as("not this node's turn")
                .isZero();
    }

    @Test
    void aLineFromACrontabRunsWhole() throws IOException {
        Run run = service(
                        group.master(),
                        "copied",
                        "cd " + folder + " && echo dumped > dump && cp dump uploaded && exit 3")
                .run();

        assertThat(run.exit()).as("%s", run).isEqualTo(3);
        assertThat(folder.resolve("uploaded")).hasContent("dumped");
    }

    @Test
    void aFailedDumpInAPipeFailsTheService() throws IOException {
        assertThat(service(group.master(), "pipe", "-- false | gzip > " + folder + "/db.gz")
                        .run()
                        .exit())
                .isOne();
    }

    @Test
    void anEmptyCommandFailsTheService() throws IOException {
        assertThat(service(group.master(), "empty", "").run().err()).contains("requires a command");
    }

    @Test
    void theCheckGivesTheVerdictOfTheRunOrSaysWhatItDidNotCheck() throws IOException {
        assertThat(service(group.master(), "line", "true && upload", "--check")
                        .run()
                        .out())
                .containsPattern("command line +not checked");
        for (String line : List.of("no-such-program --all", "curl http://127.0.0.1:9/?a=1&b=2")) {
            assertThat(service(group.master(), "line", line, "--check").run().exit())
                    .isEqualTo(78);
        }
    }

    @Test
    void stoppingAServiceThatStandsByIsNoFailure() throws IOException {
        Run run = service(group.other(), "standby", "false").start();

        assertThat(run.says("is not master").signal("TERM").exit())
                .as("%s", run)
                .isZero();
    }

    @Test
    void stoppingAJobThatRunsIsAFailure() throws IOException {
        Run run = service(group.master(), "stopped", "sleep 600").start();

        assertThat(run.says("started").signal("TERM").exit()).as("%s", run).isEqualTo(143);
    }

    /** Expands the variables of the unit's command line as systemd does. */
    private InProcess service(String instance, String job, String command, String... options) throws IOException {
        Map<String, String> settings = new HashMap<>();
        Pattern.compile("(?m)^(CLUSTERCRON_\\w+)=(.*)")
                .matcher(Files.readString(ToolRunner.root().resolve("docs/clustercron.md")))
                .results()
                .forEach(line -> settings.putIfAbsent(
                        line.group(1),
                        line.group(2).replace("BUCKET/PREFIX", bucket + "/cron").replace("self", group.name())));
        settings.put("CLUSTERCRON_COMMAND", command);
        String line = Files.readString(UNIT)
                .replaceFirst("(?s).*\nExecStart=\\S+ ([^\n]*).*", "$1")
                .replace("%i", job);
        String expanded = Pattern.compile("\\$(\\w+)").matcher(line).replaceAll(name -> settings.get(name.group(1)));
        InProcess tool = Workers.on(instance, Moto.shared().url());
        for (Map.Entry<String, String> setting : settings.entrySet()) {
            tool = tool.env(setting.getKey(), setting.getValue());
        }
        return tool.args(options)
                .args(Stream.of(expanded.split(" "))
                        .map(word -> word.replace("${CLUSTERCRON_COMMAND}", command))
                        .toArray(String[]::new));
    }
}
