package io.github.rollcall.tool.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoppableTest {
    private final Shutdown shutdown = Shutdown.byCode();
    private final CompletableFuture<Void> testFinished = new CompletableFuture<>();

    @AfterEach
    void releaseThreads() {
        testFinished.complete(null);
    }

    @Test
    void returnsTheResultOfTheWork() {
        assertThat(get(() -> "done")).isEqualTo("done");
    }

    @Test
    void throwsTheFailureOfTheWork() {
        RollcallException denied = new RollcallException(ExitCode.REFUSED, "denied");

        assertThatThrownBy(() -> get(() -> {
                    throw denied;
                }))
                .isSameAs(denied);
    }

    @Test
    void doesNotWaitForBlockedWork() {
        assertStopped(() -> {
            shutdown.request("SIGTERM");
            return testFinished.join();
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {ExitCode.TEMPORARY, ExitCode.UNAVAILABLE, ExitCode.REFUSED})
    void reportsTheSignalIfTheWorkFailsAfterIt(int exit) {
        Thread caller = Thread.currentThread();

        assertStopped(() -> {
            signalSlowly(caller);
            throw new RollcallException(exit, "the last failure of a retry loop");
        });
    }

    @Test
    void reportsTheSignalIfTheWorkReturnsAfterIt() {
        Thread caller = Thread.currentThread();

        assertStopped(() -> {
            signalSlowly(caller);
            return "parameters";
        });
    }

    /** Requests the shutdown, and delays the caller's notification. The action that was registered last runs first. */
    private void signalSlowly(Thread caller) {
        await().until(() -> caller.getState() == Thread.State.WAITING);
        shutdown.onRequest(testFinished::join);
        new Thread(() -> shutdown.request("SIGTERM")).start();
        await().until(shutdown::isRequested);
    }

    private void assertStopped(Supplier<?> work) {
        assertThatThrownBy(() -> get(work))
                .hasMessage("stopped by SIGTERM before completion")
                .isInstanceOfSatisfying(
                        RollcallException.class,
                        failure -> assertThat(failure.exit()).isEqualTo(ExitCode.TEMPORARY));
    }

    private <T> T get(Supplier<T> work) {
        return Stoppable.get("work", shutdown, " before completion", work);
    }
}
