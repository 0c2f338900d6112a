package io.github.rollcall.tool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ThreadsTest {
    static Stream<BiConsumer<Threads, Runnable>> ways() {
        return Stream.of(
                (threads, task) -> threads.start("watch", task),
                (threads, task) -> threads.atMost(1).execute(task),
                (threads, task) -> threads.after(Duration.ZERO, task));
    }

    @ParameterizedTest
    @MethodSource("ways")
    void whatATaskDiesByEndsTheRunAndIsThrownAtItsEnd(BiConsumer<Threads, Runnable> way) throws Exception {
        CountDownLatch isToEnd = new CountDownLatch(1);
        Shutdown shutdown = Shutdown.byCode();
        shutdown.onRequest(isToEnd::countDown);
        Error broken = new NoClassDefFoundError("for a test");

        way.accept(new Threads(shutdown::fail), () -> {
            throw broken;
        });

        isToEnd.await(60, TimeUnit.SECONDS);
        assertThatThrownBy(shutdown::throwFailure).isSameAs(broken);
    }

    @Test
    void whereNoThreadCanBeMadeForALaterTaskThatIsReported() {
        CompletableFuture<Throwable> died = new CompletableFuture<>();
        OutOfMemoryError full = new OutOfMemoryError("for a test");
        // Java asks it for each thread that one with a value makes: the timer's is made here, and makes the worker's.
        InheritableThreadLocal<String> limit = new InheritableThreadLocal<>() {
            @Override
            protected String childValue(String value) {
                if (Thread.currentThread().getName().equals("timer")) {
                    throw full;
                }
                return value;
            }
        };
        Threads threads = new Threads(died::complete);

        threads.start("test", () -> {
            limit.set("one");
            threads.after(Duration.ZERO, () -> threads.atMost(1).execute(() -> {}));
        });

        assertThat(died).succeedsWithin(Duration.ofSeconds(30)).isSameAs(full);
    }
}
