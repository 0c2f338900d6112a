package io.github.rollcall.aws.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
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
    void backgroundRequestsLeaveTokensForChanges() {
        RequestBudget.inBackground(() -> acquire(130));
        assertThat(elapsedMillis()).isEqualTo(10_000);

        acquire(10);

        assertThat(elapsedMillis()).isEqualTo(10_000);
    }
}
