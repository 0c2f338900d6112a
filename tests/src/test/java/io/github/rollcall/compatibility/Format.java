package io.github.rollcall.compatibility;

import io.github.rollcall.harness.ToolRunner;
import java.nio.file.Path;

/** A version of the stored data, which every later release must open. Its sample was written by the release that introduced it. */
public enum Format {
    V1("0.1.0"),
    V2("0.2.0"),
    /** This version adds job histories, announcements and backups. */
    V3("0.3.0"),
    /** This version adds the job store in S3, the histories of backups, and the standby file. */
    V4("0.4.0"),
    /** This version adds the heartbeats of runs, and the scripts' records. */
    V5("0.5.0"),
    /** This version adds the account to the scripts' records. */
    V6("0.13.0"),
    /** This sample adds Route 53 changes, imported keys, the optional fields of the scripts' records, and marks of deregistrations. */
    V7("0.19.0"),
    /** This version adds lbmanager's records of existing and retiring members, and the lock in S3. */
    V8("0.20.0"),
    /** This version adds cordons, which replace the scripts' records, and the schedules, manual runs and pause reasons of jobs. */
    V9("0.21.0");

    private final String release;

    Format(String release) {
        this.release = release;
    }

    static Format newest() {
        return values()[values().length - 1];
    }

    /** Returns the name of the container in the sample. */
    String container() {
        return "sample-" + release.replace('.', '-');
    }

    /** Returns the folder that {@link ReleaseRecorder} wrote. */
    public Path sample() {
        return ToolRunner.root().resolve("tests/src/test/resources/formats").resolve(name().substring(1));
    }
}
