package io.github.rollcall.lifecycle;

import io.github.rollcall.aws.internal.Polling;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Reads the lifecycle state from Auto Scaling while the metadata service does not have it. One thread at a time may
 * read, and any thread may ask for the failure.
 */
@NullMarked
final class GroupStateReader {
    /** An instance that is in service is polled this rarely, because it can stay so for months. */
    private static final Duration IN_SERVICE_POLL = Duration.ofMinutes(1);

    private final Log log = Log.of("lifecycle");
    private final OutageLog outage = new OutageLog(log);
    private final HookApi api;
    private final BooleanSupplier isRemote;
    private final Timeline timeline;
    private final Polling polling;
    private String logged = "";

    /**
     * Creates a reader, which makes no call yet.
     *
     * @param isRemote returns true if the instance is known to be another one than this host
     */
    GroupStateReader(HookApi api, BooleanSupplier isRemote, Timeline timeline) {
        this.api = api;
        this.isRemote = isRemote;
        this.timeline = timeline;
        this.polling = Polling.ofReads(timeline::random);
    }

    /** Returns the state to which the instance is moving, or nothing if the call fails or it is in no group. */
    Optional<TargetState> read() {
        try {
            Optional<String> actual = polling.call(api::findLifecycleState);
            outage.recovered();
            String text = actual.orElse("not in a group");
            if (!text.equals(logged)) {
                logged = text;
                log.info("read the lifecycle state from Auto Scaling", "state", text);
            }
            return actual.flatMap(TargetState::ofActual);
        } catch (RollcallException e) {
            outage.failed(e, "the lifecycle state cannot be read; retrying");
            return Optional.empty();
        }
    }

    /** Returns the time until the next read, given the last known state. */
    Duration nextPause(TargetState known) {
        if (known.allowsService() && failure() == null) {
            return Duration.ofMillis((long) (IN_SERVICE_POLL.toMillis() * (0.75 + timeline.random() / 2)));
        }
        return polling.nextPause();
    }

    boolean isRemote() {
        return isRemote.getAsBoolean();
    }

    /** Returns why the last read failed, or null if it succeeded. */
    @Nullable
    RollcallException failure() {
        return outage.current();
    }
}
