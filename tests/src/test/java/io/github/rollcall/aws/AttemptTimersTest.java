package io.github.rollcall.aws;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.ToolRun;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** All clients share one timer thread, which must not wait for a connection to close. */
class AttemptTimersTest {
    @Test
    void blockedAbortsDoNotDelayOtherAborts() throws InterruptedException {
        CountDownLatch begun = new CountDownLatch(8);
        CompletableFuture<Boolean> closed = new CompletableFuture<>();
        Runnable abort = () -> {
            begun.countDown();
            closed.join();
        };
        try {
            for (int i = 0; i < 8; i++) {
                var _ = AttemptTimers.SHARED.schedule(abort, 0, TimeUnit.SECONDS);
            }

            assertThat(begun.await(ToolRun.PATIENCE.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
            assertThat(AttemptTimers.SHARED.getPoolSize()).isOne();
        } finally {
            closed.complete(true);
        }
    }
}
