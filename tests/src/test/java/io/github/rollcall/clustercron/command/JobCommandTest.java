package io.github.rollcall.clustercron.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.tool.Durations;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which commands Bash runs, which are refused, and which only start their work. */
class JobCommandTest {
    private static JobCommand ofTimer(String line) {
        return JobCommand.of(List.of(line), Map.of("CLUSTERCRON_COMMAND", line));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "dump | gzip",
                "a && b",
                "a; b",
                "a\nb",
                "a > b",
                "a < b",
                "a &",
                "(a)",
                "a `b`",
                "a $HOME",
                "a ~/b",
                "rm x/*",
                "rm x?",
                "rm x[0-9]",
                "rm x{a,b}",
                "a # b",
                "a #b",
                "cd /tmp;LANG=C a",
                "exec a",
                ". /etc/job",
                "nice tar czf keys.tgz /etc/ssh && upload",
                "ssh db dump | gzip > db.gz",
                "a&&b;c",
                "a& b",
                "(a&)",
                "a 2>&1 <&- &>b |& c",
                "a; B=c d",
                "a $# ${#b} c#d",
                "curl 'http://h/?a=1&b=2' '#ops' \"a=1;b=2\"",
                "! a",
                "a 'b c'",
                "a \"b\"",
                "a b\\ c",
                "TZ=UTC a",
                "sh -c 'a; b'",
                "ssh db 'cd /old && rm file'",
                "ssh db \"a | b\"",
                "dump | ssh db load",
                "rsync -e ssh a b:c && upload",
                "bash -o pipefail -c 'ssh db dump | gzip'"
            })
    void bashRunsALineWithASpecialCharacter(String line) {
        assertThat(ofTimer(line).words()).containsExactly("bash", "-o", "pipefail", "-c", line);
        assertThat(ofTimer("-- " + line).words()).endsWith(line);
        assertThat(ofTimer(line).refusal()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"report --day=1 +%F a@b:c,d", " report\t--day=1  +%F a@b:c,d\r", "-- report --day=1 +%F a@b:c,d"
            })
    void plainWordsRunDirectly(String line) {
        assertThat(ofTimer(line).words()).containsExactly("report", "--day=1", "+%F", "a@b:c,d");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " ", "--", "-- "})
    void anEmptyLineIsNoCommand(String line) {
        assertThat(ofTimer(line).isEmpty()).isTrue();
    }

    @Test
    void theNameOfAFileIsNoLine(@TempDir Path folder) throws IOException {
        String file = Files.createFile(folder.resolve("my job; (new)")).toString();

        assertThat(ofTimer(file).words()).containsExactly(file);
    }

    @Test
    void severalArgumentsAreNeverInterpreted() {
        List<String> words = List.of("echo", "&&", "cat");
        JobCommand nested = JobCommand.of(words, Map.of("CLUSTERCRON_COMMAND", "dump && upload"));

        assertThat(nested.words()).isEqualTo(words);
        assertThat(nested.refusal()).isEmpty();
        assertThat(nested.operatorArgument()).contains("&&");
    }

    /** Bash would run the line with a shorter argument, and exit with 0. */
    @Test
    void anArgumentThatBashWouldCutIsRefused() {
        assertThat(ofTimer("curl http://h/cron?key=secret&task=digest")
                        .refusal()
                        .orElseThrow())
                .hasMessageContaining("quote that argument")
                .hasMessageNotContaining("secret");
    }

    /** The second column has the arguments that systemd makes of the line. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '#',
            quoteCharacter = '^',
            value = {
                "rm -r A ; ls B    # rm,-r,A,;,ls,B   # true",
                "-- rm -f x/*      # --,rm,-f,x/*     # true",
                "A=b report        # A=b,report       # true",
                "report --day=1    # report,--day=1   # false",
                "sh -c 'a; b > c'  # sh,-c,a; b > c   # false"
            })
    void aUnitThatSplitsTheLineIsRefusedIfThatChangesItsMeaning(String line, String words, boolean isRefused) {
        JobCommand command = JobCommand.of(List.of(words.split(",")), Map.of("CLUSTERCRON_COMMAND", line));

        assertThat(command.refusal().isPresent()).isEqualTo(isRefused);
    }

    @Test
    void onlyALineForAShellNeedsBash() {
        Map<String, String> variables = Map.of("PATH", "/nonexistent");

        assertThat(JobCommand.of(List.of("a | b"), variables).refusal().orElseThrow())
                .hasMessageContaining("needs bash");
        assertThat(JobCommand.of(List.of("a b"), variables).refusal()).isEmpty();
        assertThat(JobCommand.of(List.of("sh", "-c", "a | b"), variables).refusal())
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "docker exec app work, docker",
        "/usr/bin/docker compose run app, docker",
        "sudo -u app timeout 5m ssh db work, ssh",
        "systemctl start work, systemctl",
        "docker exec app timeout -k 10 45m work, docker 45m",
        "ssh db timeout 30 work, ssh 30s",
        "docker system prune,",
        "report docker run,",
        "rsync -e ssh a b:c,",
        "sudo report,"
    })
    void workElsewhereIsFoundWithItsLimit(String line, String expected) {
        assertThat(ofTimer(line)
                        .remoteWork()
                        .map(work -> work.client()
                                + work.limit()
                                        .map(time -> " " + Durations.format(time))
                                        .orElse("")))
                .isEqualTo(Optional.ofNullable(expected));
    }

    @Test
    void onlyALineWithAPipeIsGuarded() {
        assertThat(ofTimer("a | b").guardedWords())
                .isNotEmpty()
                .isNotEqualTo(ofTimer("a | b").words());
        assertThat(ofTimer("a || b '|'").guardedWords())
                .isEqualTo(ofTimer("a || b '|'").words());
    }
}
