package io.github.rollcall.clustercron.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.clustercron.slot.SlotLength;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.ZoneId;
import java.util.Map;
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
}
