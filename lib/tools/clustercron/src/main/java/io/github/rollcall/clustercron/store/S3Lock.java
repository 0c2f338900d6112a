package io.github.rollcall.clustercron.store;

import io.github.rollcall.aws.internal.s3.S3Bucket;
import io.github.rollcall.clustercron.coordination.JobStore;
import io.github.rollcall.clustercron.history.Heartbeat;
import io.github.rollcall.clustercron.history.RunIdentity;
import io.github.rollcall.clustercron.history.StoredJson;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.ThreadLimit;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * The lock of {@code --no-overlap}, as an object in S3 that its holder rewrites at each heartbeat. Every write is conditional, and
 * changes the ETag. Thread-safe.
 *
 * <p>Another run takes the lock over if the object is older than a heartbeat is valid. It measures that age by the clock of S3, so a
 * node with a wrong clock cannot take a living run's lock. To read that clock, it writes a probe and lists both objects.
 *
 * <p>A request that timed out can create the object after its run has released the lock. The lock is therefore also free if the
 * history shows that the holder's command has exited.
 */
@NullMarked
final class S3Lock implements JobStore.Lock {
    private static final Heartbeat HEARTBEAT = S3Recorder.HEARTBEAT;

    /**
     * The content of the object.
     *
     * @param beat counts the writes of the run, because equal content would have an equal ETag
     */
    private record Value(String run, String instance, long pid, Long beat) {
        Value {
            Objects.requireNonNull(run);
            Objects.requireNonNull(beat);
        }
    }

    /**
     * The last write that S3 has confirmed.
     *
     * @param sentAt when the request was sent, by {@link Timeline#nanoTime}
     */
    private record Hold(S3Bucket.Text object, long sentAt) {}

    private final StoreObjects objects;
    private final RunIdentity run;
    private final String key;
    private final Timeline time;
    private final Predicate<String> hasEnded;
    private final LockLog log;
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();
    private Optional<Hold> hold = Optional.empty();
    private long beats;

    /**
     * Creates the lock without sending a request.
     *
     * @param hasEnded returns true if the run with the given ID has recorded the exit of its command
     */
    S3Lock(StoreObjects objects, RunIdentity run, Timeline time, Predicate<String> hasEnded) {
        this.hasEnded = hasEnded;
        this.objects = objects;
        this.run = run;
        this.key = objects.location().lock(run.job());
        this.time = time;
        this.log = new LockLog(run.job());
    }

    @Override
    public synchronized boolean acquire() {
        if (!tryAcquire()) {
            return false;
        }
        time.start("renewal", this::keepRenewed);
        return true;
    }

    @Override
    public synchronized boolean isHeld() {
        boolean isRecent = hold.isPresent() && time.since(hold.get().sentAt()).compareTo(HEARTBEAT.interval()) < 0;
        return isRecent || tryAcquire();
    }

    private boolean tryAcquire() {
        Optional<String> other = take();
        other.ifPresent(log::heldBy);
        return other.isEmpty();
    }

    private void keepRenewed() {
        Duration delay = HEARTBEAT.interval();
        while (!released.isDone()) {
            time.await(delay, released);
            delay = renew() ? HEARTBEAT.interval() : Heartbeat.AFTER_FAILURE;
        }
    }

    /** Returns false if the request failed. A lock that was lost is taken again as soon as it is free. */
    private synchronized boolean renew() {
        try {
            if (!released.isDone()) {
                log.renewed(take());
            }
            return true;
        } catch (RollcallException e) {
            log.renewalFailed(e);
        } catch (OutOfMemoryError e) {
            log.renewalFailed(ThreadLimit.failure(e));
        }
        return false;
    }

    /** Takes or renews the lock. Returns the description of another holder, or empty if this run holds the lock. */
    private Optional<String> take() {
        if (write(hold.map(Hold::object))) {
            return Optional.empty();
        }
        hold = Optional.empty();
        Optional<S3Bucket.Text> found = objects.read(key);
        // After a lost response, the object is this run's own.
        if (found.isPresent() && isHeldByOther(parse(found.get()).run())) {
            return Optional.of(found.get().text());
        }
        // The object was read before its age was measured, so this write fails if a heartbeat has arrived since.
        if (write(found)) {
            return Optional.empty();
        }
        Optional<S3Bucket.Text> winner = objects.read(key).filter(object -> !isOwn(object));
        return Optional.of(winner.orElseThrow(
                        () -> new RollcallException(ExitCode.TEMPORARY, "another request has just changed the lock"))
                .text());
    }

    private boolean isHeldByOther(String holder) {
        return !holder.equals(run.run()) && !hasEnded.test(holder) && !hasExpired();
    }

    private boolean write(Optional<S3Bucket.Text> expected) {
        long sentAt = time.nanoTime();
        String content = StoredJson.write(new Value(run.run(), run.instance(), run.pid(), ++beats));
        Optional<S3Bucket.Text> written = objects.update(key, content, expected);
        written.ifPresent(object -> hold = Optional.of(new Hold(object, sentAt)));
        return written.isPresent();
    }

    /** Another program's object is never replaced. */
    private Value parse(S3Bucket.Text object) {
        return StoredJson.tryRead(object.text(), Value.class)
                .orElseThrow(() -> RollcallException.withRemedy(
                        ExitCode.DATA,
                        "clustercron does not recognize " + objects.location().url(key) + " as its lock",
                        "check which program wrote that object",
                        null));
    }

    private boolean isOwn(S3Bucket.Text object) {
        return StoredJson.tryRead(object.text(), Value.class)
                .filter(value -> value.run().equals(run.run()))
                .isPresent();
    }

    /** Also returns true if the lock has been released meanwhile. */
    private boolean hasExpired() {
        String probe = key + "-" + run.run();
        Map<String, Instant> modified;
        try {
            objects.write(probe, "probe", Map.of());
            modified = objects.list(key).stream()
                    .collect(Collectors.toMap(S3Bucket.Entry::key, S3Bucket.Entry::modified, (a, b) -> a));
        } finally {
            objects.delete(probe);
        }
        Instant now = modified.getOrDefault(probe, Instant.EPOCH);
        Instant renewed = modified.get(key);
        return renewed == null || now.isAfter(renewed.plus(HEARTBEAT.lostAfter()));
    }

    /** It reads the object first, because a write that failed may have taken effect, and because the lock may have been lost. */
    @Override
    public synchronized void release() {
        released.complete(true);
        hold = Optional.empty();
        if (beats > 0) {
            objects.read(key).filter(this::isOwn).ifPresent(object -> objects.delete(key, object));
        }
    }
}
