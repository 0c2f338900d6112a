package io.github.rollcall.clustercron;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the commands that the manual gives for a compressed dump. {@link CrontabsTest} passes the same lines through cron. */
class BackupLinesTest {
    private static final Pattern COMMAND = Pattern.compile("(?<=[ `])'[^' ]*dump[^'\n]*'");

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"docs/clustercron.md", "examples/cron/clustercron"})
    void theCommandsOfTheManualArchiveTheDumpOrFail(String file) throws IOException {
        verify(Files.readString(ToolRunner.root().resolve(file)));
    }

    @Test
    void theCommandOfTheHelpArchivesTheDumpOrFails() throws IOException {
        verify(InProcess.script("ClusterCron").args("--help").run().out());
    }

    private void verify(String text) throws IOException {
        List<String> commands = COMMAND.matcher(text)
                .results()
                .map(found -> found.group().replaceAll("(?<= )(/backup/|(?=db\\.gz))", folder + "/"))
                .toList();
        assertThat(commands).isNotEmpty();
        Programs.write(folder.resolve("dump"), "#!/bin/sh\necho $1\n[ $1 = complete ]\n");
        for (String command : commands) {
            InProcess.Run complete = run(command, "complete");
            assertThat(complete.exit()).as("%s", complete).isZero();
            try (InputStream archive = new GZIPInputStream(Files.newInputStream(folder.resolve("db.gz")))) {
                assertThat(archive).asString(UTF_8).as(command).isEqualTo("complete\n");
            }
            InProcess.Run partial = run(command, "partial");
            assertThat(partial.exit()).as("%s", partial).isEqualTo(1);
            Files.delete(folder.resolve("db.gz"));
        }
    }

    private InProcess.Run run(String command, String outcome) {
        // A shell splits the line, as under cron.
        String line = command.replaceFirst("[./\\w]*dump", folder + "/dump " + outcome);
        String words =
                ToolRunner.command("sh", "-c", "printf '%s\\n' " + line).run().out();
        return Workers.on(Workers.shared().master(), Moto.shared().url())
                .args("asg", "self")
                .args(words.lines().toArray(String[]::new))
                .run();
    }
}
