package io.github.rollcall.membership.internal;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * How far a listed Route 53 change has spread to the name servers. Times are values of {@link System#nanoTime()} and tell when
 * the change was first listed.
 *
 * <p>A wait for the name servers ends when Route 53 reports {@code INSYNC}. It takes 60 seconds instead if
 * {@code route53:GetChange} is denied or the ID of the change is not in etcd.
 */
@NullMarked
public sealed interface Propagation {
    /** AWS documents that changes generally propagate within this time. It is used if the status cannot be requested. */
    Duration USUAL_TIME = Duration.ofSeconds(60);

    /** The ID of the change is not known yet. */
    record Unidentified(long since) implements Propagation {}

    /** Route 53 has not reported the change as {@code INSYNC} yet. */
    record Pending(long since, String changeId) implements Propagation {}

    /** IAM does not allow {@code GetChange}, so only time can tell. */
    record Unobservable(long since) implements Propagation {}

    /** Route 53 has reported the change as {@code INSYNC}. */
    record Complete() implements Propagation {}

    /** The status could not be requested, and the usual time has passed. */
    record Presumed() implements Propagation {}

    /** Returns true if there is nothing left to wait for. */
    default boolean isOver() {
        return switch (this) {
            case Complete _, Presumed _ -> true;
            case Unidentified _, Pending _, Unobservable _ -> false;
        };
    }

    /** Returns true if the wait ends after {@link #USUAL_TIME}, because the status cannot be requested. */
    default boolean isFixedWait() {
        return switch (this) {
            case Unidentified _, Unobservable _ -> true;
            case Pending _, Complete _, Presumed _ -> false;
        };
    }

    /**
     * Advances the wait. The first ID that is found is kept, so later changes to the same name do not prolong the wait.
     *
     * @throws RollcallException if etcd or Route 53 cannot be read
     */
    default Propagation next(Supplier<Optional<String>> changeId, Predicate<String> isInSync, long now, Log log) {
        return switch (this) {
            case Unidentified(long since) ->
                changeId.get()
                        .map(id -> new Pending(since, id).next(changeId, isInSync, now, log))
                        .orElseGet(() -> presumeIfOld(since, now));
            case Pending(long since, String id) -> {
                try {
                    yield isInSync.test(id) ? new Complete() : this;
                } catch (RollcallException e) {
                    if (!AwsErrors.isDenied(e)) {
                        throw e;
                    }
                    log.warn(
                            "the IAM policy does not allow route53:GetChange; waiting a fixed time instead",
                            "for",
                            USUAL_TIME);
                    yield new Unobservable(since).next(changeId, isInSync, now, log);
                }
            }
            case Unobservable(long since) -> presumeIfOld(since, now);
            case Complete _, Presumed _ -> this;
        };
    }

    private Propagation presumeIfOld(long since, long now) {
        return now - since >= USUAL_TIME.toNanos() ? new Presumed() : this;
    }
}
