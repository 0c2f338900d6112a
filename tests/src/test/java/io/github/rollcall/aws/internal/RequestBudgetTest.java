package io.github.rollcall.aws.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RequestBudgetTest {
    private final AtomicLong now = new AtomicLong();
    private final RequestBudget budget = new RequestBudget(10, 40, now::get, time -> now.addAndGet(time.toNanos()));

    private void acquire(int times) {
        IntStream.range(0, times).forEach(i -> budget.acquire());
    }

    private long elapsedMillis() {
        return Math.round((double) now.get() / 1e6);
    }

    @Test
    void theBurstIsFreeAndThenTheRateApplies() {
        acquire(40);
        assertThat(elapsedMillis()).isZero();

        acquire(20);
        assertThat(elapsedMillis()).isEqualTo(2_000);
    }

    @Test
    void aLongPauseEarnsNoMoreThanOneBurst() {
        now.set(Duration.ofSeconds(100).toNanos());

        acquire(50);

        assertThat(elapsedMillis()).isEqualTo(101_000);
    }

    @Test
    void pollsAndBackgroundRequestsShareTheSpareTokensEquallyWhateverTheirThreads() {
        try (Simulation time = new Simulation()) {
            RequestBudget shared = new RequestBudget(10, 40, time::nanoTime, time::sleep);
            IntStream.range(0, 30).forEach(_ -> shared.acquire());
            List<String> served = new ArrayList<>();
            Function<String, Runnable> requests = kind -> () -> {
                while (true) {
                    shared.acquire();
                    served.add(kind);
                }
            };
            Simulation.Host host = time.host();
            host.start("resync", () -> RequestBudget.inBackground(requests.apply("resync")));
            IntStream.range(0, 16).forEach(_ -> host.start("poll", () -> RequestBudget.asPoll(requests.apply("poll"))));

            time.sleep(Duration.ofMillis(10_050));

            assertThat(served).hasSize(100);
            assertThat(Collections.frequency(served, "resync")).isBetween(49, 51);
            IntStream.range(0, 10).forEach(_ -> shared.acquire());
            assertThat(time.elapsed()).as("changes do not wait").isEqualTo(Duration.ofMillis(10_050));
        }
    }

    @Test
    void backgroundRequestsLeaveTokensForChanges() {
        RequestBudget.inBackground(() -> acquire(130));
        assertThat(elapsedMillis()).isEqualTo(10_000);

        acquire(10);

        assertThat(elapsedMillis()).isEqualTo(10_000);
    }
}
