package io.github.rollcall.clustercron.internal.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.tool.Durations;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which values of the timer's variable a shell runs, and which commands only start their work. */
class JobCommandTest {
    @TempDir
    static Path programs;

    @BeforeAll
    static void installJobs() throws IOException {
        for (String name : List.of("dump", "report", "rake")) {
            Path script = Files.writeString(programs.resolve(name), "#!/bin/sh\necho \"$1\"\n");
            Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
    }

    /** Splits a value as systemd does. */
    private static List<String> split(String line) {
        return Pattern.compile("(?:'[^']*'|\"[^\"]*\"|\\\\.|\\S)+")
                .matcher(line)
                .results()
                .map(word -> word.group().replaceAll("'([^']*)'|\"([^\"]*)\"|\\\\(.)", "$1$2$3"))
                .toList();
    }

    private static JobCommand ofTimer(String line) {
        return JobCommand.of(split(line), Map.of("CLUSTERCRON_COMMAND", line, "PATH", programs + ":/bin:/usr/bin"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "dump && upload",
                "dump -v && upload",
                "dump || alert",
                "dump | upload",
                "dump -v | gzip",
                "dump db|gzip",
                "dump db&&cat x",
                "dump db; cat x",
                "dump -v; cat x",
                "dump; NAME=x cat x",
                "dump;NAME=x cat x",
                "dump&&NAME=x cat x",
                "dump --db=a ; A='b c' D= /bin/cat x",
                "dump -f x | LC_ALL=C sort",
                "dump; PATH=/opt/bin upload",
                "dump db; name=x cat x",
                "dump --all; https_proxy=http://proxy cat x",
                "dump -f x; name=x /bin/cat x",
                "dump --db=a; NAME=x cat x",
                "dump db; NAME=x /opt/missing",
                "dump db; NAME=x ~/upload",
                "dump ; /opt/missing",
                "dump & cat x",
                "cd /srv && ./dump",
                "test -f /ready && dump",
                "dump 'a b' && upload \"c d\"",
                "sh -c dump && upload",
                "rsync -e ssh a b:c && upload",
                "sudo rsync -e ssh a b:c && upload",
                "docker exec app dump | gzip > /backup/x",
                "find /tmp -exec rm {} + && upload",
                "TZ=UTC dump",
                "dump -d db|gzip >/x"
            })
    void aShellRunsALineWithSeveralParts(String line) {
        assertThat(ofTimer(line).words()).containsExactly("/bin/sh", "-c", line);
        assertThat(ofTimer(line).doubt()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "report >/dev/null 2>&1",
                "report >> /var/log/report",
                "report 2>&1",
                "dump -Fc > dump.sql",
                "dump db > out",
                "dump db>/backup/x",
                "load < /data/x",
                "dump --name $(date +%F)",
                "dump --name `date +%F`",
                "dump -v > '/a b'"
            })
    void aSingleCommandReplacesItsShell(String line) {
        assertThat(ofTimer(line).words()).containsExactly("/bin/sh", "-c", "exec " + line);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '#',
            value = {
                "fetch http://h/?a=1&b=2&c >/dev/null # exec fetch http://h/?a=1\\&b=2\\&c >/dev/null",
                "fetch http://h/?a=1&b=2&&cat x # fetch http://h/?a=1\\&b=2&&cat x",
                "find /tmp -exec rm {} ; && upload # find /tmp -exec rm {} \\; && upload",
                "find /tmp -exec rm {} \\; && upload # find /tmp -exec rm {} \\; && upload"
            })
    void anArgumentAlsoStaysAnArgumentInAShell(String line, String script) {
        assertThat(ofTimer(line).words()).containsExactly("/bin/sh", "-c", script);
    }

    @Test
    void noLineRunsInTheBackground() {
        assertThat(ofTimer("report &>/dev/null").words()).containsExactly("/bin/bash", "-c", "exec report &>/dev/null");
        assertThat(ofTimer("report >/dev/null &").words()).containsExactly("/bin/sh", "-c", "exec report >/dev/null");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "report",
                "sh -c 'dump && upload > /x'",
                "sh -c \"echo $(date); cat x\"",
                "echo '&&' cat",
                "echo a \\| cat",
                "find /tmp -name *.log -exec rm {} ;",
                "find /tmp -exec rm {} ; -exec cat {} ; -print",
                "ssh db dump && upload",
                "on-host db 'dump; TZ=UTC cat x'",
                "sudo -u app /usr/bin/ssh db dump | gzip > /x",
                "curl http://h/?a=1&test=2&cat",
                "notify --channel #ops",
                "report '\"$(text)\"'",
                "date +%F"
            })
    void anArgumentStaysAnArgument(String line) {
        assertThat(ofTimer(line).words()).isEqualTo(split(line));
        assertThat(ofTimer(line).doubt()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cut -d ; -f 1 /x",
                "convert --separator | /etc/passwd",
                "convert --separator=; data.csv",
                "psql -c VACUUM; app_db",
                "grep -E error|kill /x",
                "notify Tom & Jerry",
                "notify done; all-good",
                "report Server=db;User=app sync",
                "report jdbc:sqlserver://db;user=app sync",
                "report Server=db; User=app",
                "report Server=db; User=app /data/report.csv",
                "report Server=db; User=app sync",
                "report db;user=app sync",
                "report -d ; mode=full export",
                "report --separator | table=users sync",
                "report DSN=db; UID=app /data/report.csv",
                "awk -F ; OFS=, /etc/passwd",
                "awk -f sum.awk -F ; OFS=, /bin/sh",
                "env DSN=Server=db;Database=app; TZ=UTC /bin/cat x",
                "sudo -u app SEPARATOR=; LANG=C cat x",
                "rake SEPARATOR=; RAILS_ENV=production export",
                "report --delimiter ; FORMAT=csv export",
                "report --delimiter=; FORMAT=csv export",
                "report -d; TABLE=users sync",
                "report --separator | TABLE=users sync",
                "dump -v | LC_ALL=C sort",
                "dump -v; https_proxy=http://proxy cat x",
                "dump -v; name=x /bin/cat x",
                "dump; NAME=x no-such-upload",
                "query size>10",
                "query --min > 5",
                "mail --from <ops@example.com>",
                "report &",
                "report # nightly",
                "report $HOME",
                "report ~/x",
                "report --name \"$(date +%F).sql\"",
                "dump &&"
            })
    void whatCanBeAnArgumentStaysOneAndIsReported(String line) {
        assertThat(ofTimer(line).words()).isEqualTo(split(line));
        assertThat(ofTimer(line).doubt()).isPresent();
    }

    @Test
    void aCommandThatIsNotFromTheVariableIsNeverInterpreted() {
        List<String> words = List.of("echo", "&&", "cat");
        JobCommand nested = JobCommand.of(words, Map.of("CLUSTERCRON_COMMAND", "dump && upload"));

        assertThat(nested.words()).isEqualTo(words);
        assertThat(nested.operatorArgument()).contains("&&");
        assertThat(JobCommand.of(words, Map.of()).words()).isEqualTo(words);
    }

    @Test
    void onlyProgramsWithAKnownPlaceMustExist() {
        assertThat(ofTimer("cd /srv && A=1 dump | ./pack; /opt/upload").programs())
                .containsExactly("/bin/sh", "dump", "/opt/upload");
        assertThat(ofTimer(". /srv/env && dump").programs()).containsExactly("/bin/sh");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '#',
            quoteCharacter = '"',
            value = {
                "docker exec app work # docker",
                "/usr/bin/docker compose run app # docker",
                "sudo -u app timeout 5m ssh db work # ssh",
                "sh -c 'cd /srv && kubectl exec app -- work' # kubectl",
                "dump && podman run x # podman",
                "systemctl start work # systemctl",
                "docker exec app timeout -k 10 45m work # docker 45m",
                "ssh db 'timeout 30 work' # ssh 30s",
                "docker system prune #",
                "report docker run #",
                "rsync -e ssh a b:c #",
                "sudo report #"
            })
    void workElsewhereIsFoundWithItsLimit(String line, String expected) {
        assertThat(ofTimer(line).remoteWork())
                .map(work -> work.client()
                        + work.limit().map(time -> " " + Durations.format(time)).orElse(""))
                .isEqualTo(expected == null ? List.of() : List.of(expected));
    }
}
