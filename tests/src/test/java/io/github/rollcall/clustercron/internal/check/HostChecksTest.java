package io.github.rollcall.clustercron.internal.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.clustercron.internal.run.JobCommand;
import io.github.rollcall.clustercron.internal.run.SlotLength;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The checks that need only the host. */
class HostChecksTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "'#!/bin/sh'                | rwx------ | ok     | only if the crontab sets PATH",
                "'#!/usr/bin/env sh'        | rwx------ | ok     | is executable",
                "'#!/bin/sh'                | rw------- | failed | not executable",
                "'#!/bin/sh<CR>'            | rwx------ | failed | Windows line endings",
                "'#!/no/shell -e'           | rwx------ | failed | /no/shell",
                "'#!/usr/bin/env no-python' | rwx------ | failed | no-python",
            })
    void aScriptNeedsItsInterpreter(String firstLine, String mode, String result, String detail, @TempDir Path bin)
            throws IOException {
        Path job = Files.writeString(bin.resolve("some-job"), firstLine.replace("<CR>", "\r") + "\n");
        Files.setPosixFilePermissions(job, PosixFilePermissions.fromString(mode));

        Finding finding = JobCommandCheck.of("some-job", bin + ":/usr/bin:/bin");

        assertThat(finding.result()).hasToString(result);
        assertThat(finding.detail()).contains(detail);
    }

    /** The host's zone is given as a POSIX rule, which needs no tzdata. The last row has outdated rules on one side. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "1d  | Z             | UTC0                       | ok",
                "1h  | Z             | CET-1CEST,M3.5.0,M10.5.0/3 | ok",
                "1h  | Z             | IST-5:30                   | warning",
                "1d  | Z             | GMT0BST,M3.5.0/1,M10.5.0   | warning",
                "1mo | Europe/Berlin | CET-1CEST,M3.5.0,M10.5.0/3 | ok",
                "1d  | Europe/Berlin | CET-1                      | warning",
            })
    void slotsMustBeginWhenTheHostSaysSo(String length, ZoneId zone, String host, String result) {
        assertThat(TimeZoneCheck.of(SlotLength.parse(length), zone, Map.of("TZ", host))
                        .result())
                .hasToString(result);
    }

    @Test
    void aRedirectionIsCorrectedWithoutChangingASharedDirectory(@TempDir Path shared) {
        assertThat(problemsOf("job > " + shared)).singleElement().satisfies(finding -> assertThat(finding.remedy())
                .startsWith("change the redirection")
                .doesNotContain("owner", "mode"));

        assertThat(problemsOf("job > " + shared + "/job.log")).isEmpty();
    }

    private static List<Finding> problemsOf(String line) {
        return JobCommandCheck.ofLine(JobCommand.of(List.of(line.split(" ")), Map.of("CLUSTERCRON_COMMAND", line)))
                .stream()
                .filter(finding -> finding.result() != Finding.Result.OK)
                .toList();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '#',
            quoteCharacter = '"',
            value = {
                "job >> DIR/missing/job.log                    # DIR/missing does not exist",
                "job >'DIR/missing/a b' 2>&1                   # DIR/missing does not exist",
                "cd /srv && job 2>DIR/missing/$(date +%F).log  # DIR/missing does not exist",
                "job > DIR                                     # DIR is a directory",
                "job < DIR/input                               # DIR/input does not exist",
                "job >> DIR/job.log 2>&1                       #",
                "job < /etc/passwd >/dev/null 2>/dev/stderr    #",
                "mkdir -p DIR/logs && job >> DIR/logs/job.log  #",
                "dump > DIR/dump && load < DIR/dump            #",
                "job > DIR/$NAME/job.log                       #",
                "cd /srv && job > logs/job.log                 #",
                "job '> DIR/missing/job.log'                   #",
                "rm DIR/*.tmp                                  # 'DIR/*.tmp' in CLUSTERCRON_COMMAND",
                "rm DIR/log.[0-9]                              # is not expanded",
                "find DIR -name *.log                          # '*.log' in CLUSTERCRON_COMMAND",
                "find DIR -name '*.log'                        #",
                "rm DIR/*.tmp >/dev/null                       #",
                "ssh db rm DIR/*.tmp                           #",
                "curl http://[::1]/?a=1                        #",
            })
    void aTimersLineThatFailsOrDiffersFromACrontabsIsReported(String text, String warning, @TempDir Path folder) {
        String line = text.replace("DIR", folder.toString());
        List<String> words = List.of(line.replace("'", "").split(" "));

        List<Finding> findings = JobCommandCheck.ofLine(JobCommand.of(words, Map.of("CLUSTERCRON_COMMAND", line)));

        assertThat(findings)
                .filteredOn(finding -> finding.result() != Finding.Result.OK)
                .hasSize(warning == null ? 0 : 1)
                .allSatisfy(finding -> {
                    assertThat(finding.result()).hasToString("warning");
                    assertThat(finding.detail()).contains(warning.replace("DIR", folder.toString()));
                });
    }
}
