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

/** Tests that a timer's line is not split if its program may pass the arguments to another shell. */
class ArgumentUseTest {
    private static final String LINE = "job db dump; TZ=UTC cat x";
    private static final String FORWARDING = "host=$1; shift; exec ssh \"$host\" \"$@\"";

    @TempDir
    Path folder;

    private JobCommand command(String script, String line) throws IOException {
        Path file = Files.writeString(
                folder.resolve("job"), (script.startsWith("#!") ? "" : "#!/bin/sh\n") + script + "\n");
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
                "#!/usr/bin/python3\nsubprocess.run(['ssh'] + sys.argv[1:])",
                "while [ $# -gt 0 ]; do c=\"$c $1\"; shift; done; ssh $c",
                "for a; do c=\"$c $a\"; done; ssh $c",
                "for a # each word\ndo c=\"$c $a\"; done; ssh $c",
                "ssh $1 $2 $3 $4 $5",
                "exec other-wrapper \"$@\"",
                ". /opt/wrapper",
                "source /opt/wrapper"
            })
    void theScriptGetsBothCommandsAndTheRunWarns(String script) throws IOException {
        JobCommand command = command(script, LINE);

        assertThat(command.words()).isEqualTo(words(LINE));
        assertThat(command.doubt()).isPresent();
        assertThat(command.dependenceOnScript()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "FOLDER/job db dump; TZ=UTC /opt/missing",
                "'FOLDER/job' db dump; TZ=UTC cat x",
                "sudo -u app timeout 5m job db dump; TZ=UTC cat x",
                "bash -e FOLDER/job db dump; TZ=UTC cat x",
                "missing db dump; TZ=UTC cat x",
                "systemd-cat job db dump; TZ=UTC cat x",
                "python3 FOLDER/job db dump; TZ=UTC cat x",
                "job db dump & TZ=UTC cat x",
                "job db dump&&TZ=UTC cat x",
                "job db dump; A=1 cat x; B=2 cat y"
            })
    void aLineThatMayReachAWrapperIsNotSplit(String form) throws IOException {
        String line = form.replace("FOLDER", folder.toString());

        assertThat(command(FORWARDING, line).words()).isEqualTo(words(line));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "pg_dump \"$1\" | ssh backup 'cat > db.sql'",
                "# The night shift needs this dump.\nexec pg_dump app",
                "#!/usr/bin/env bash\nfor db in a b; do ./dump $db \"${2}\"; done"
            })
    void aShellRunsTheLineOfAScriptThatIgnoresLaterArguments(String script) throws IOException {
        assertThat(command(script, LINE).words()).containsExactly("/bin/sh", "-c", LINE);
        assertThat(command(script, LINE).dependenceOnScript()).get().asString().contains("the script 'job'");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "job db",
                "job db; cat x",
                "job; TZ=UTC cat x",
                "job db; TZ=UTC cat x > /tmp/y",
                "/bin/cat job; TZ=UTC cat x",
                "sh -c 'job db; TZ=UTC cat x'"
            })
    void aLineThatMeansTheSameForAnyScriptDoesNotDependOnIt(String line) throws IOException {
        assertThat(command("pg_dump $1", line).dependenceOnScript()).isEmpty();
        assertThat(command("pg_dump $1", line).words())
                .isEqualTo(command(FORWARDING, line).words());
    }

    @ParameterizedTest
    @ValueSource(strings = {"test", "FOLDER/test"})
    void aWrapperWithTheNameOfAStandardProgramGetsBothCommands(String program) throws IOException {
        Files.createSymbolicLink(folder.resolve("test"), folder.resolve("job"));
        String line = program.replace("FOLDER", folder.toString()) + " db dump; TZ=UTC cat x";

        assertThat(command(FORWARDING, line).words()).isEqualTo(words(line));
    }

    @ParameterizedTest
    @ValueSource(strings = {"ssh db $1 $2", "ssh db \"${1} ${2}\""})
    void aScriptThatReadsTwoArgumentsGetsTwoCommandsThatFitIntoThem(String script) throws IOException {
        String line = "job dump;TZ=UTC date";

        assertThat(command(script, line).words()).isEqualTo(words(line));
        assertThat(command("pg_dump $1", line).words()).containsExactly("/bin/sh", "-c", line);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/bin/true", "pg_wrapper"})
    void aStandardProgramIsRecognizedInAnyFolder(String target) throws IOException {
        Path debian = Files.writeString(folder.resolve("pg_wrapper"), "#!/usr/bin/perl\n");
        Files.setPosixFilePermissions(debian, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.createSymbolicLink(folder.resolve("pg_dump"), Path.of(target));
        String line = "pg_dump app; TZ=UTC cat x";

        assertThat(command(FORWARDING, line).words()).containsExactly("/bin/sh", "-c", line);
    }

    @Test
    void aVeryLargeScriptIsNotTrusted() throws IOException {
        assertThat(command("true\n".repeat(40_000) + FORWARDING, LINE).words()).isEqualTo(words(LINE));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/bin/cat job; TZ=UTC cat x",
                "job; TZ=UTC cat x",
                "cd /srv; TZ=UTC job",
                ". /srv/env; TZ=UTC job"
            })
    void aShellRunsALineThatCannotReachAWrapper(String line) throws IOException {
        assertThat(command(FORWARDING, line).words()).containsExactly("/bin/sh", "-c", line);
    }

    @ParameterizedTest
    @ValueSource(strings = {"job db dump; cat x", "job db dump && TZ=UTC cat x", "job db dump | gzip"})
    void aLineThatEarlierReleasesSplitIsStillSplit(String line) throws IOException {
        assertThat(command(FORWARDING, line).words()).containsExactly("/bin/sh", "-c", line);
    }
}
