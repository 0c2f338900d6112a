package io.github.rollcall.elbpresence.targets;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.lifecycle.internal.Period;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.CordonRead;
import io.github.rollcall.loadbalancer.internal.cordon.CordonTimes;
import io.github.rollcall.loadbalancer.internal.cordon.HostCordons;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Reads the instance's cordons for all targets of a run, which share each request. {@link CordonRead} decides what a failure means. Thread-safe.
 */
@NullMarked
public final class OwnCordons {
    /** A cordoned member's cordon is read this often. */
    public static final Duration POLL = Duration.ofSeconds(15);

    private static final Duration THROTTLED_PATIENCE = Duration.ofSeconds(30);

    /** The end of one read, with its retries. */
    private record Read(long endedAt, Optional<RollcallException> failure) {}

    private final Log log = Log.of("elb-presence");
    private final HostCordons source;
    private final CordonFile known;
    private final Timeline timeline;
    private Optional<CompletableFuture<Read>> latest = Optional.empty();
    private boolean warnsOfDenial;
    private boolean isFailureLogged;

    /** Creates the object without making a request. */
    public OwnCordons(
            AwsClients aws, Supplier<InstanceIdentity> identity, Map<String, String> environment, Timeline timeline) {
        this.timeline = timeline;
        this.source = new HostCordons(
                () -> aws, identity, timeline::nanoTime, Period.endless(timeline)::sleep, timeline::random);
        this.known = new CordonFile(environment, () -> identity.get().id());
    }

    /** Makes the next denial a warning. A command does not warn, because the original tool's policy need not allow the read. */
    public synchronized void warnOfDenial() {
        warnsOfDenial = true;
    }

    /** Starts a read in the background, so that it overlaps with the lookups of the targets. */
    public void readAhead() {
        var _ = startUnlessRecent(CordonTimes.HOST_READ_VALIDITY, () -> source.read(THROTTLED_PATIENCE));
    }

    /** Returns the cordons that are in force after a current read. If the period ends first, it returns the last known cordons. */
    public List<Cordon> inForce(Period period) {
        return after(startUnlessRecent(CordonTimes.HOST_READ_VALIDITY, () -> source.read(THROTTLED_PATIENCE)), period);
    }

    /** Returns the oldest cordon of {@link #inForce} that covers a member. While it stays covered, a failed read is not retried. */
    public Optional<Cordon> covering(Placement placement, Period period) {
        boolean isPoll = hasStarted() && covering(placement, known.cordons()).isPresent();
        return covering(
                placement,
                isPoll
                        ? after(startUnlessRecent(CordonTimes.COVER_VALIDITY, source::readOnce), period)
                        : inForce(period));
    }

    private static Optional<Cordon> covering(Placement placement, List<Cordon> cordons) {
        return cordons.stream().filter(cordon -> cordon.covers(placement)).findFirst();
    }

    private synchronized boolean hasStarted() {
        return latest.isPresent();
    }

    private synchronized CompletableFuture<Read> startUnlessRecent(Duration validity, Supplier<List<Cordon>> request) {
        CompletableFuture<Read> read = latest.filter(last ->
                        !last.isDone() || timeline.since(last.join().endedAt()).compareTo(validity) < 0)
                .orElseGet(() ->
                        CompletableFuture.supplyAsync(() -> read(request), work -> timeline.start("cordons", work)));
        latest = Optional.of(read);
        return read;
    }

    private Read read(Supplier<List<Cordon>> request) {
        CordonRead<String> read = CordonRead.of(() -> known.format(request.get()), "", known::text);
        known.set(read.cordons());
        Optional<RollcallException> failure = switch (read) {
            case CordonRead.Read<?> _ -> Optional.empty();
            case CordonRead.Denied<?> denied -> {
                logDenial(denied.cause());
                yield Optional.empty();
            }
            case CordonRead.Failed<?> failed -> Optional.of(failed.cause());
        };
        return new Read(timeline.nanoTime(), failure);
    }

    private List<Cordon> after(CompletableFuture<Read> read, Period period) {
        var _ = read.whenComplete((_, _) -> period.wakeup().wake());
        if (period.await(read::isDone, Timeline.FOREVER)) {
            logOutage(read.join().failure());
        }
        return known.cordons();
    }

    private synchronized void logDenial(RollcallException denial) {
        String message = "cordons are ignored, because ec2:DescribeInstances is denied: " + denial.problem();
        if (warnsOfDenial) {
            log.warn(message);
        } else {
            log.debug(message);
        }
        warnsOfDenial = false;
    }

    /** Logs the first failure of a series. */
    private synchronized void logOutage(Optional<RollcallException> failure) {
        if (failure.isPresent() && !isFailureLogged) {
            log.warn("cannot read the instance's cordons, so the last known state applies: "
                    + failure.get().problem());
        }
        isFailureLogged = failure.isPresent();
    }
}
