package io.github.rollcall.check.internal;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** A value that one check looks up and other checks depend on, such as a connection or a target group. */
@NullMarked
public final class Fact<T> {
    private final CompletableFuture<State<T>> state;

    /** Either the value, or the name of the check whose failure left the value unknown. */
    sealed interface State<T> {}

    record Known<T>(T value) implements State<T> {}

    record Unknown<T>(String failedCheck) implements State<T> {}

    Fact(CompletableFuture<State<T>> state) {
        this.state = state;
    }

    /** Returns a fact that needs no lookup. */
    public static <T> Fact<T> of(T value) {
        return new Fact<>(CompletableFuture.completedFuture(new Known<>(value)));
    }

    /** Returns a fact that is derived from this one. The function must be quick and must not throw. */
    public <R> Fact<R> map(Function<T, R> derive) {
        return and(this, (own, same) -> derive.apply(own));
    }

    /** Returns a fact with this value that is known once both facts are known. */
    public Fact<T> after(Fact<?> other) {
        return and(other, (own, theirs) -> own);
    }

    /** Returns a fact that is known once both facts are known. The function must be quick and must not throw. */
    public <U, R> Fact<R> and(Fact<U> other, BiFunction<T, U, R> combine) {
        return new Fact<>(state.thenCombine(other.state, (own, theirs) -> switch (own) {
            case Unknown<T>(String failedCheck) -> new Unknown<>(failedCheck);
            case Known<T>(T first) ->
                switch (theirs) {
                    case Unknown<U>(String failedCheck) -> new Unknown<>(failedCheck);
                    case Known<U>(U second) -> new Known<>(combine.apply(first, second));
                };
        }));
    }

    /** Returns a fact that is always known, and is empty if this one is unknown. Use it for a value that a check can do without. */
    public Fact<Optional<T>> optional() {
        return new Fact<>(state.thenApply(own -> switch (own) {
            case Known<T>(T value) -> new Known<>(Optional.of(value));
            case Unknown<T> _ -> new Known<>(Optional.<T>empty());
        }));
    }

    CompletableFuture<State<T>> state() {
        return state;
    }
}
