package io.github.rollcall.clustercron.coordination;

import static java.util.Collections.min;

import io.github.rollcall.clustercron.command.RunResult;
import io.github.rollcall.clustercron.history.Heartbeat;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Retry;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** Reports the start, the heartbeats and the end of one run to any store. A failure never affects the job. Thread-safe. */
@NullMarked
public final class RunReporter {

    private final JobStore.Recorder recorder;
    private final Timeline timeline;
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    private final Log log = Log.of("history");

    public RunReporter(JobStore.Recorder recorder, Timeline timeline) {
        this.recorder = recorder;
        this.timeline = timeline;
    }

    /** Makes one attempt, so that the command is not delayed. Further attempts and the heartbeats run in the background. */
    public void started() {
        boolean isRecorded = recordStart();
        timeline.start("history", () -> beat(isRecorded));
    }

    private boolean recordStart() {
        try {
            confirmUnlessEnded();
            return true;
        } catch (RollcallException e) {
            log.warn("could not record the start of the run: " + e.getMessage());
            return false;
        }
    }

    private void beat(boolean isStartRecorded) {
        Duration interval = recorder.heartbeat().interval();
        boolean isConfirmed = isStartRecorded;
        while (!ended.isDone()) {
            timeline.await(isConfirmed ? interval : min(List.of(interval, Heartbeat.AFTER_FAILURE)), ended);
            try {
                confirmUnlessEnded();
                isConfirmed = true;
            } catch (RollcallException e) {
                log.debug("could not record that the run is going: " + e.getMessage());
                isConfirmed = false;
            }
        }
    }

    /** The lock keeps a late heartbeat from overwriting the end of the run. */
    private synchronized void confirmUnlessEnded() {
        if (!ended.isDone()) {
            recorder.confirmAlive();
        }
    }

    /** Records the result. A failure is logged as an error, because the run is then missing or shows as lost. */
    public void ended(RunResult result, Retry retry) {
        synchronized (this) {
            ended.complete(true);
        }
        try {
            retry.run(() -> recorder.recordEnd(result));
        } catch (RollcallException e) {
            log.error("could not record the result in the history: " + e.getMessage());
        }
    }

    /** Deletes what is no longer needed after the end is recorded. */
    public void cleanUp() {
        try {
            recorder.cleanUp();
        } catch (RollcallException e) {
            log.warn("could not delete old records: " + e.getMessage());
        }
    }
}
