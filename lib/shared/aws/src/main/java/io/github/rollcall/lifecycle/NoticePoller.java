package io.github.rollcall.lifecycle;

import io.github.rollcall.lifecycle.Presence.Absent;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.Threads;
import io.github.rollcall.tool.internal.Timeline;
import io.github.rollcall.tool.internal.Wakeup;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Polls the metadata service for notices, and Auto Scaling while the service lacks the lifecycle state. Thread-safe.
 *
 * <p>While the metadata service lacks the lifecycle state, a tool with a hook reads it from Auto Scaling up to four times per
 * minute. At its start, it waits up to 2 minutes for a response. If Auto Scaling shows another instance in service,
 * {@code --deregister-only} reads the state again after 10 seconds.
 */
@NullMarked
final class NoticePoller {
    private static final Duration POLL = Duration.ofSeconds(1);

    /** A failed first poll is retried this long, so that brief throttling does not hide a notice at the start. */
    private static final Duration FIRST_POLL_PATIENCE = Duration.ofSeconds(2);

    private static final Duration FIRST_POLL_RETRY = Duration.ofMillis(400);

    /** If only Auto Scaling has the lifecycle state, a start waits this long for it to respond. */
    private static final Duration GROUP_PATIENCE = Duration.ofMinutes(2);

    /** Auto Scaling can take this long to show a new state. */
    private static final Duration VISIBLE_WITHIN = Duration.ofSeconds(10);

    private final Log log = Log.of("lifecycle");
    private final NoticeReader reader;
    private final Optional<GroupStateReader> group;
    private final boolean hasTerminationHook;
    private final Wakeup wakeup;
    private final Timeline timeline;
    private final AtomicBoolean isReadingGroup = new AtomicBoolean();
    private volatile boolean isStarted;
    private volatile boolean isClosed;
    private volatile Presence announced = Presence.PRESENT;

    /** Creates a poller that wakes {@code wakeup} after each poll. */
    NoticePoller(NoticeReader reader, Optional<GroupStateReader> group, boolean hasTerminationHook, Wakeup wakeup) {
        this.reader = reader;
        this.group = group;
        this.hasTerminationHook = hasTerminationHook;
        this.wakeup = wakeup;
        this.timeline = wakeup.timeline();
    }

    boolean isEnabled() {
        return reader.isEnabled();
    }

    Instant now() {
        return timeline.instant();
    }

    void start(Shutdown shutdown, Threads threads, Consumer<Presence> changed) {
        isStarted = true;
        readOnce(shutdown, GROUP_PATIENCE);
        timeline.repeat("lifecycle", POLL, () -> {
            if (!isClosed) {
                threads.watched(() -> poll(changed));
            }
            if (group.isPresent() && reader.target().isMissing() && isReadingGroup.compareAndSet(false, true)) {
                timeline.start("group", () -> threads.watched(() -> followGroup(group.get())));
            }
            return !isClosed;
        });
    }

    Presence readOnce(Shutdown shutdown, Duration groupPatience) {
        long start = timeline.nanoTime();
        do {
            poll(_ -> {});
        } while (isTransient(reader.failure())
                && timeline.since(start).compareTo(FIRST_POLL_PATIENCE) < 0
                && shutdown.sleepUnlessStopped(FIRST_POLL_RETRY));
        if (group.isPresent() && reader.target().isMissing()) {
            // Without the metadata service, even the instance's ID may be unknown.
            Duration patience = reader.failure() == null ? groupPatience : Duration.ZERO;
            readGroup(group.get(), shutdown, patience);
            // A command for another instance is often started by the very event that Auto Scaling does not show yet.
            if (group.get().isRemote()
                    && hasTerminationHook
                    && reader.reading().target() == TargetState.IN_SERVICE
                    && shutdown.sleepUnlessStopped(VISIBLE_WITHIN)) {
                readGroup(group.get(), shutdown, patience);
            }
        }
        return reader.reading().presence();
    }

    private void readGroup(GroupStateReader source, Shutdown shutdown, Duration patience) {
        long start = timeline.nanoTime();
        do {
            source.read().ifPresent(reader.target()::offer);
        } while (isTransient(source.failure())
                && timeline.since(start).compareTo(patience) < 0
                && shutdown.sleepUnlessStopped(source.nextPause(reader.reading().target())));
        poll(_ -> {});
    }

    private void followGroup(GroupStateReader source) {
        while (!wakeup.await(() -> isClosed, source.nextPause(reader.reading().target()))
                && reader.target().isMissing()) {
            source.read().ifPresent(reader.target()::offer);
        }
        isReadingGroup.set(false);
    }

    private static boolean isTransient(@Nullable RollcallException failure) {
        return failure != null && failure.isTransient();
    }

    private void poll(Consumer<Presence> changed) {
        reader.poll(reading -> announce(reading.presence(), changed));
    }

    private void announce(Presence next, Consumer<Presence> changed) {
        if (!next.equals(announced)) {
            announced = next;
            switch (next) {
                case Absent absent ->
                    log.info("notice: " + absent.detail(), "reason", absent.reason(), "deadline", absent.deadline());
                case Presence.Present() -> log.info("the notice has ended");
            }
            changed.accept(next);
        }
        wakeup.wake();
    }

    Presence presence() {
        if (!isStarted && !isClosed && reader.isEnabled()) {
            poll(_ -> {});
        }
        return reader.reading().presence();
    }

    Optional<Absent> awaitNotice(Duration limit) {
        if (reader.leaveOn().isEmpty()) {
            throw new IllegalStateException("this lifecycle watches no notice; create it with Lifecycle.watching");
        }
        long start = timeline.nanoTime();
        Presence presence = isStarted ? presence() : readOnce(Shutdown.byCode(), Duration.ZERO);
        RollcallException failure = reader.failure();
        if (failure == null) {
            while (presence instanceof Presence.Present
                    && timeline.since(start).compareTo(limit) < 0
                    && !wakeup.await(() -> isClosed, POLL)) {
                presence = presence();
            }
            failure = reader.failure();
        }
        if (presence instanceof Absent absent) {
            return Optional.of(absent);
        }
        if (failure != null) {
            throw failure;
        }
        return Optional.empty();
    }

    /** Stops polling. Returns false if the lifecycle state could never be read, so that a hook may be waiting. */
    boolean close() {
        boolean isUnknown = !isClosed
                && group.map(GroupStateReader::failure).isPresent()
                && reader.target().isMissing()
                && reader.reading().target() == TargetState.UNKNOWN;
        if (isUnknown) {
            log.warn("the lifecycle state is unknown, so no lifecycle hook was completed");
        }
        isClosed = true;
        wakeup.wake();
        return !isUnknown;
    }
}
