package io.github.rollcall.etcd;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * One connection to etcd, which is dropped if it does not open in time. Thread-safe.
 *
 * <p>gRPC sends neither a call nor a keep-alive ping before the server's first frame, and it waits for that frame indefinitely. It also
 * reconnects by itself when a call follows a connection that the server has closed, so each such attempt has its own limit.
 */
@NullMarked
final class EtcdChannel {
    private sealed interface State {
        /** No attempt to connect is being timed. Deadlines and keep-alive pings watch an open connection. */
        record Settled() implements State {}

        /** A call has started an attempt to connect. The timer checks the result. */
        record Opening(Future<?> timer) implements State {}

        /** The attempt did not finish in time, and its calls were cancelled before they were sent. */
        record TimedOut() implements State {}
    }

    private final ManagedChannel channel;
    private final ScheduledExecutorService timers;
    private final Duration openingLimit;
    private volatile State state = new State.Settled();

    EtcdChannel(ManagedChannel channel, ScheduledExecutorService timers, Duration openingLimit) {
        this.channel = channel;
        this.timers = timers;
        this.openingLimit = openingLimit;
    }

    <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
        ConnectivityState now = channel.getState(false);
        // An attempt has no timer yet if the server closed the connection just as the previous call began.
        if (now == ConnectivityState.IDLE || (now == ConnectivityState.CONNECTING && state instanceof State.Settled)) {
            startTimer();
        }
        return channel.newCall(method, options);
    }

    /** Returns true if this connection was dropped because it did not open in time. It cannot be used again. */
    boolean hasTimedOut() {
        return state instanceof State.TimedOut;
    }

    /** Closes the connection after its calls have finished. */
    void shutdown() {
        stopTimer();
        channel.shutdown();
    }

    /** Closes the connection and cancels its calls. */
    void shutdownNow() {
        channel.shutdownNow();
    }

    private synchronized void startTimer() {
        stopTimer();
        try {
            state = new State.Opening(timers.schedule(this::expire, openingLimit.toMillis(), TimeUnit.MILLISECONDS));
        } catch (RejectedExecutionException e) {
            // All connections are being closed, so the call fails by itself.
        }
    }

    private synchronized void stopTimer() {
        if (state instanceof State.Opening opening) {
            opening.timer().cancel(false);
            state = new State.Settled();
        }
    }

    private void expire() {
        synchronized (this) {
            if (channel.getState(false) != ConnectivityState.CONNECTING) {
                stopTimer();
                return;
            }
            state = new State.TimedOut();
        }
        channel.shutdownNow();
    }
}
