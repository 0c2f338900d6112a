package io.github.rollcall.clustercron;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.Lease;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.S3Object;

/** Nodes of the previous release and of this build share a store. */
class MixedFleetTest extends StoreScene {
    @ParameterizedTest
    @EnumSource
    void noSlotRunsTwice(Store store) throws IOException {
        List<ToolRunner> versions = List.of(previous(store), current(store));
        for (int round = 0; round < 2; round++) {
            String options = "--job job" + round + " --slot 438000h --grace 1s";
            String[] command = {"sh", "-c", "echo " + round + " >>ran"};

            Run master = started(job(versions.get(round), group.master(), options, command));
            Run standby = started(job(versions.get(1 - round), group.other(), options, command));
            Run second = started(job(versions.get(1 - round), group.master(), options, command));

            assertThat(List.of(master.exit(), standby.exit(), second.exit())).containsExactlyInAnyOrder(0, 1, 1);
        }
        assertThat(lines("ran")).containsExactly("0", "1");
    }

    @ParameterizedTest
    @EnumSource
    void eachVersionReadsTheHistoryAndThePauseOfTheOther(Store store) {
        assertThat(job(previous(store), group.master(), ONCE, "true").run().exit())
                .isZero();
        assertThat(job(current(store), group.other(), "--now " + ONCE, "true")
                        .run()
                        .exit())
                .isZero();
        current(store).args("pause", "report", "--reason", "repair").run();

        assertThat(previous(store).args("history", "report").run().out()).hasLineCount(3);
        assertThat(previous(store).args("jobs").run().out()).containsPattern("report .* paused");

        previous(store).args("resume", "report").run();
        assertThat(job(previous(store), group.master(), "--job report", "false")
                        .run()
                        .exit())
                .isOne();
        previous(store).args("pause", "report").run();

        assertThat(current(store).args("history", "report").run().out()).hasLineCount(4);
        assertThat(current(store).args("jobs").run().out()).containsPattern("exit 1 .* paused .* by \\S+ at 2");
    }

    /** Up to format version 7, the status of a job without {@code --job} expired. */
    @ParameterizedTest
    @EnumSource
    void aRunKeepsTheHistoryOfAJobWhoseStatusWouldExpire(Store store) {
        ToolRunner report = job(current(store), group.master(), "--job report", "true");
        assertThat(report.run().exit()).isZero();

        if (store == Store.S3) {
            String key = "cron/jobs/report/status";
            Supplier<String> status = () -> S3StoreTest.S3
                    .getObjectAsBytes(request -> request.bucket(bucket).key(key))
                    .asUtf8String();
            String expiring =
                    "{\"expires\":\"2200-01-01T00:00:00Z\"," + status.get().substring(1);
            S3StoreTest.S3.putObject(request -> request.bucket(bucket).key(key), RequestBody.fromString(expiring));
            assertThat(report.run().exit()).isZero();
            assertThat(status.get()).doesNotContain("expires");
        } else {
            try (EtcdConnection connection = etcd.connect()) {
                String key = "/clustercron/.jobs/report/status";
                long lease = Lease.grant(connection, Duration.ofHours(1)).id();
                connection
                        .transaction()
                        .put(key, connection.get(key).orElseThrow().value(), lease)
                        .commit();
                assertThat(report.run().exit()).isZero();
                assertThat(connection.get(key).orElseThrow().lease()).isZero();
            }
        }

        assertThat(current(store).args("history", "report").run().out()).hasLineCount(3);
    }

    /** The slot began in 1970 and ends in 30 minutes, and a run took it a whole slot ago. One of the two zones is always on DST. */
    @ParameterizedTest
    @EnumSource
    void aStartThatDaylightSavingTimeHasMovedTakesTheNextSlotOnce(Store store) throws IOException {
        Instant now = Instant.now();
        String zone =
                ZoneId.of("Europe/London").getRules().isDaylightSavings(now) ? "Europe/London" : "Australia/Sydney";
        String options = "--job report --grace none --slot " + (now.getEpochSecond() / 60 + 30) + "m";
        String claim = "{\"instance\":\"i-1\",\"started\":\"1969-12-31T00:00:00Z\"}";
        if (store == Store.S3) {
            S3StoreTest.S3.putObject(
                    request -> request.bucket(bucket).key("cron/slots/report/" + Instant.EPOCH),
                    RequestBody.fromString(claim));
        } else {
            try (var connection = etcd.connect()) {
                connection
                        .transaction()
                        .put("/clustercron/report/" + Instant.EPOCH, claim)
                        .commit();
            }
        }

        List<Integer> exits = Stream.of(current(store), previous(store), current(store))
                .map(tool -> job(tool.env("TZ", zone), group.master(), options, "sh", "-c", "echo >>ran")
                        .run()
                        .exit())
                .toList();

        assertThat(exits).containsExactly(0, 1, 1);
        assertThat(lines("ran")).hasSize(1);
    }

    @Test
    void thePreviousReleaseRespectsTheLockInS3() throws IOException {
        Run running = startLongJob(current(Store.S3), "--job report --no-overlap --keep-output");

        Run jobs = previous(Store.S3).args("jobs").run();
        assertThat(jobs.out()).containsPattern("report .* running").hasLineCount(2);
        assertThat(jobs.err()).isEmpty();
        assertThat(job(previous(Store.S3), group.master(), "--job report --no-overlap", "true")
                        .run()
                        .exit())
                .isOne();
        assertThat(job(previous(Store.S3), group.master(), "--job other", "true")
                        .run()
                        .exit())
                .isZero();
        assertThat(previous(Store.S3).args("forget", "report").run().exit()).isZero();

        assertThat(keys()).containsExactly("cron/jobs/other/status", "cron/jobs/report/lock");
        Files.createFile(folder.resolve("finish"));
        assertThat(running.exit()).isZero();
        assertThat(keys()).containsExactly("cron/jobs/other/status");
    }

    private List<String> keys() {
        return S3StoreTest.S3.listObjectsV2(request -> request.bucket(bucket)).contents().stream()
                .map(S3Object::key)
                .toList();
    }
}
