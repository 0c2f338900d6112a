package io.github.rollcall.etcdcluster.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.internal.StatusLine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;

/** Tests the content of progress reports on a simulated clock. */
class BackupProgressTest {
    private final AtomicLong clock = new AtomicLong();
    private final List<BackupProgress.Report> reports = new ArrayList<>();
    private final BackupProgress progress = new BackupProgress(reports::add, clock::get);

    @Test
    void aStalledTransferHasARateOfZero() {
        progress.begin("downloading", 100 << 20).accept(30 << 20);
        reportAfterTenSeconds();
        reportAfterTenSeconds();

        assertThat(reports)
                .extracting(BackupProgress.Report::text)
                .containsExactly(
                        "downloading 30.0MiB of 100.0MiB, 3.0MiB/s", "downloading 30.0MiB of 100.0MiB, 0.0MiB/s");
    }

    @Test
    void eachPhaseCountsOnlyItsOwnBytesAndTime() {
        LongConsumer abandoned = progress.begin("downloading", 50 << 20);
        abandoned.accept(20 << 20);
        reportAfterTenSeconds();
        progress.begin("downloading", 50 << 20).accept(10 << 20);
        abandoned.accept(1);
        reportAfterTenSeconds();
        progress.begin("restoring");
        reportAfterTenSeconds();

        assertThat(InProcess.logOf(() -> reports.forEach(report -> report.logTo(Log.of("verify"))))
                        .lines())
                .containsExactly(
                        "verify: progress phase=downloading bytes=20971520 total=52428800 rate=2.0MiB/s",
                        "verify: progress phase=downloading bytes=10485760 total=52428800 rate=1.0MiB/s",
                        "verify: progress phase=restoring elapsed=10s");
    }

    @Test
    void nothingIsReportedAfterTheEnd() {
        progress.close();
        reportAfterTenSeconds();

        assertThat(reports).isEmpty();
    }

    @Test
    void aShorterReportOrALogLineLeavesNoRemainderOnTheTerminal() {
        StringBuilder terminal = new StringBuilder();
        StatusLine line = new StatusLine(terminal::append);

        line.show("abcd");
        line.show("ef");
        line.print("log\n");
        line.erase();

        assertThat(terminal).hasToString("\rabcd\ref  \r  \rlog\n");
    }

    private void reportAfterTenSeconds() {
        clock.addAndGet(Duration.ofSeconds(10).toNanos());
        progress.report();
    }
}
