package io.github.rollcall.clustercron.internal.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a timer's line is not split if its script passes the arguments to another shell. */
class ForwardingScriptTest {
    private static final String LINE = "job db dump; TZ=UTC cat x";
    private static final String FORWARDING = "host=$1; shift; exec ssh \"$host\" \"$@\"";

    @TempDir
    Path folder;

    private JobCommand command(String script, String line) throws IOException {
        Path file = Files.writeString(folder.resolve("job"), "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
        return JobCommand.of(words(line), Map.of("CLUSTERCRON_COMMAND", line, "PATH", folder + ":/usr/bin:/bin"));
    }

    private static List<String> words(String line) {
        return List.of(line.replace("'", "").split(" ", -1));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                FORWARDING,
                "command=\"${*:2}\"\n$SSH \"$1\" \"$command\"",
                "pdsh -w \"$@\"",
                "shift; docker exec app bash -lc \"$*\"",
                "shift; su app -c \"$*\"",
                "shift; eval \"$@\"",
                "subprocess.run(['ssh'] + sys.argv[1:])",
                "exec 'ssh', @ARGV;"
            })
    void theScriptGetsBothCommandsAndTheRunWarns(String script) throws IOException {
        JobCommand command = command(script, LINE);

        assertThat(command.words()).isEqualTo(words(LINE));
        assertThat(command.doubt()).isPresent();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "FOLDER/job db dump; TZ=UTC /opt/missing",
                "'FOLDER/job' db dump; TZ=UTC cat x",
                "sudo -u app timeout 5m job db dump; TZ=UTC cat x",
                "bash -e FOLDER/job db dump; TZ=UTC cat x",
                "python3 FOLDER/job db dump; TZ=UTC cat x",
                "job db dump & TZ=UTC cat x",
                "job db dump&&TZ=UTC cat x",
                "job db dump; A=1 cat x; B=2 cat y"
            })
    void theScriptIsFoundInEachFormOfTheLine(String form) throws IOException {
        String line = form.replace("FOLDER", folder.toString());

        assertThat(command(FORWARDING, line).words()).isEqualTo(words(line));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "exec pg_dump -c \"$@\"",
                "pg_dump \"$1\" | ssh backup 'cat > db.sql'",
                "# Run this over ssh.\nexec pg_dump \"$@\"",
                "eval set -- \"$(getopt v \"$@\")\"",
                "\0 ssh $@"
            })
    void aShellRunsTheLineOfAnyOtherProgram(String script) throws IOException {
        assertThat(command(script, LINE).words()).containsExactly("/bin/sh", "-c", LINE);
    }

    @Test
    void aScriptThatIsOnlyAnArgumentIsIgnored() throws IOException {
        String line = "cat job; TZ=UTC cat x";

        assertThat(command(FORWARDING, line).words()).containsExactly("/bin/sh", "-c", line);
    }

    @ParameterizedTest
    @ValueSource(strings = {"job db dump; cat x", "job db dump && TZ=UTC cat x", "job db dump | gzip"})
    void aLineThatEarlierReleasesSplitIsStillSplit(String line) throws IOException {
        assertThat(command(FORWARDING, line).words()).containsExactly("/bin/sh", "-c", line);
    }
}
