package io.github.rollcall.clustercron;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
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
    void aNameFromTheListKeepsTheSlotsAndTheHistoryOfAJobThatHadNone(Store store) {
        String slot = "--slot 438000h";
        assertThat(job(previous(store), group.master(), slot, "true").run().exit())
                .isZero();
        String name = current(store).args("jobs").run().out().replaceFirst("(?s).*\n(true-\\w+).*", "$1");

        assertThat(job(current(store), group.master(), slot + " --job " + name, "true")
                        .run()
                        .exit())
                .as("the slot is taken")
                .isOne();
        assertThat(job(current(store), group.master(), "--job " + name, "true")
                        .run()
                        .exit())
                .isZero();

        assertThat(previous(store).args("history", name).run().out()).hasLineCount(3);
        if (store == Store.S3) {
            String key = "cron/jobs/" + name + "/status";
            assertThat(S3StoreTest.S3
                            .getObjectAsBytes(r -> r.bucket(bucket).key(key))
                            .asUtf8String())
                    .doesNotContain("expires");
        } else {
            try (var connection = etcd.connect()) {
                assertThat(connection
                                .get("/clustercron/.jobs/" + name + "/status")
                                .orElseThrow()
                                .lease())
                        .isZero();
            }
        }
    }

    @Test
    void thePreviousReleaseIgnoresTheLockInS3() throws IOException {
        Run running = startLongJob(current(Store.S3), "--job report --no-overlap --keep-output");

        Run jobs = previous(Store.S3).args("jobs").run();
        assertThat(jobs.out()).containsPattern("report .* running").hasLineCount(2);
        assertThat(jobs.err()).isEmpty();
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
