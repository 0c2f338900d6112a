package io.github.rollcall.loadbalancer.internal.cordon;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.tool.RollcallException;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * The result of a read of cordons, with the rule for which cordons apply if the read fails. Each tool decides only how long it retries, and
 * what it logs.
 *
 * @param <T> the form in which the tool keeps cordons
 */
@NullMarked
public sealed interface CordonRead<T> {
    /** Returns the cordons that apply. */
    T cordons();

    /** Returns the denial or the other failure, if any. */
    default Optional<RollcallException> problem() {
        return switch (this) {
            case Read<T> _ -> Optional.empty();
            case Denied<T> denied -> Optional.of(denied.cause());
            case Failed<T> failed -> Optional.of(failed.cause());
        };
    }

    /** EC2 has responded. */
    record Read<T>(T cordons) implements CordonRead<T> {}

    /** EC2 denies the read, so no cordons apply. The original tools' policies need not allow it. */
    record Denied<T>(T cordons, RollcallException cause) implements CordonRead<T> {}

    /** The read has failed for another reason, so the last known cordons apply. An outage must not end a cordon. */
    record Failed<T>(T cordons, RollcallException cause) implements CordonRead<T> {}

    /**
     * Makes a read.
     *
     * @param request includes the tool's retries
     * @param none stands for no cordons
     * @param lastKnown returns the cordons that applied after the previous read, or {@code none} before the first read
     */
    static <T> CordonRead<T> of(Supplier<T> request, T none, Supplier<T> lastKnown) {
        try {
            return new Read<>(request.get());
        } catch (RollcallException e) {
            return AwsErrors.isDenied(e) ? new Denied<>(none, e) : new Failed<>(lastKnown.get(), e);
        }
    }
}
