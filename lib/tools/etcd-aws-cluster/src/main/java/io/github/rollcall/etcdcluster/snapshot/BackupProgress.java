package io.github.rollcall.etcdcluster.snapshot;

import io.github.rollcall.tool.DaemonThreads;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.internal.StatusLine;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/** Reports the phases of a backup or a restore. It reports on a timer, so a stalled transfer shows a rate of zero. Thread-safe. */
@NullMarked
public final class BackupProgress implements AutoCloseable {
    private static final Duration REDRAW_INTERVAL = Duration.ofMillis(500);
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(10);

    /**
     * The state of the current phase.
     *
     * @param total the expected bytes, or 0 if the phase counts none
     * @param rate the bytes per second since the previous report
     */
    record Report(String phase, long seconds, long bytes, long total, long rate) {
        String text() {
            return total == 0
                    ? phase + ", " + seconds + "s"
                    : phase + " " + mebibytes(bytes) + " of " + mebibytes(total) + ", " + rateText();
        }

        void logTo(Log log) {
            if (total == 0) {
                log.info("progress", "phase", phase, "elapsed", Duration.ofSeconds(seconds));
            } else {
                log.info("progress", "phase", phase, "bytes", bytes, "total", total, "rate", rateText());
            }
        }

        /** A larger unit would hide the progress of a slow transfer. */
        private static String mebibytes(long bytes) {
            return String.format(Locale.ROOT, "%.1fMiB", bytes / (1024.0 * 1024));
        }

        private String rateText() {
            return mebibytes(rate) + "/s";
        }
    }

    private record Phase(String name, long total, long begunAt, AtomicLong bytes) {}

    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(new DaemonThreads("progress"));
    private final Consumer<Report> display;
    private final LongSupplier nanoTime;

    private Phase phase;
    private long reportedAt;
    private long reportedBytes;

    BackupProgress(Consumer<Report> display, LongSupplier nanoTime) {
        this.display = display;
        this.nanoTime = nanoTime;
        phase = new Phase("preparing", 0, nanoTime.getAsLong(), new AtomicLong());
    }

    /** Reports on a terminal, and otherwise not at all. */
    public static BackupProgress onTerminal() {
        BackupProgress progress =
                new BackupProgress(report -> StatusLine.STDERR.show(report.text()), Timeline.system()::nanoTime);
        return StatusLine.isAvailable() ? progress.every(REDRAW_INTERVAL) : progress;
    }

    /** Reports on a terminal, and otherwise in the log. */
    public static BackupProgress onTerminalOr(Log log) {
        return StatusLine.isAvailable()
                ? onTerminal()
                : new BackupProgress(report -> report.logTo(log), Timeline.system()::nanoTime).every(LOG_INTERVAL);
    }

    private BackupProgress every(Duration interval) {
        var _ = timer.scheduleWithFixedDelay(
                this::report, interval.toMillis(), interval.toMillis(), TimeUnit.MILLISECONDS);
        return this;
    }

    /** Begins a phase whose bytes cannot be counted. */
    public void begin(String name) {
        var _ = begin(name, 0);
    }

    /** Begins a phase, and returns the counter to which its bytes are added. */
    public synchronized LongConsumer begin(String name, long total) {
        reportedAt = nanoTime.getAsLong();
        reportedBytes = 0;
        phase = new Phase(name, total, reportedAt, new AtomicLong());
        return phase.bytes()::addAndGet;
    }

    synchronized void report() {
        if (timer.isShutdown()) {
            return;
        }
        long now = nanoTime.getAsLong();
        long bytes = phase.bytes().get();
        long rate = Math.round((bytes - reportedBytes) * 1e9 / Math.max(1, now - reportedAt));
        reportedAt = now;
        reportedBytes = bytes;
        display.accept(new Report(
                phase.name(), TimeUnit.NANOSECONDS.toSeconds(now - phase.begunAt()), bytes, phase.total(), rate));
    }

    /** Stops the reports, and erases the last one from the terminal. */
    @Override
    public synchronized void close() {
        timer.shutdown();
        StatusLine.STDERR.erase();
    }
}
