package io.github.rollcall.tool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.harness.Simulation;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RetryPoliciesTest {
    private final RetryPolicies policies = new RetryPolicies(Duration.ofSeconds(1), Duration.ofSeconds(20));
    private final Simulation clock = new Simulation();
    private final Shutdown shutdown = clock.shutdown();
    private final OutageLog outage = new OutageLog(Log.of("test"));
    private final AtomicInteger attempts = new AtomicInteger();

    @ParameterizedTest
    @CsvSource({"1,1", "2,2", "3,4", "5,16", "6,20", "7,20", "1000000,20"})
    void ceilingDoublesUpToTheMost(int failures, int seconds) {
        assertThat(policies.delay(failures, 0.999999999)).isEqualTo(Duration.ofSeconds(seconds));
    }

    @Test
    void jitterIsFull() {
        assertThat(policies.delay(3, 0)).isZero();
        assertThat(policies.delay(3, 0.5)).isEqualTo(Duration.ofMillis(2000));
    }

    private String retry(Supplier<String> attempt) {
        return policies.retry(RollcallException::isTransient, shutdown::sleepUnlessStopped, outage, () -> {
            attempts.incrementAndGet();
            return attempt.get();
        });
    }

    @Test
    void retriesWhatIsTransientUntilItWorks() {
        String result = retry(() -> {
            if (attempts.get() < 50) {
                throw new RollcallException(ExitCode.UNAVAILABLE, "away");
            }
            return "done";
        });

        assertThat(result).isEqualTo("done");
        assertThat(outage.current()).isNull();
        assertThat(clock.sleeps()).hasSizeBetween(40, 49).allMatch(wait -> wait.compareTo(Duration.ofSeconds(20)) <= 0);
        assertThat(clock.sleeps().stream().distinct().count()).as("jitter").isGreaterThan(10);
    }

    @Test
    void throwsAtOnceWhatIsNotTransient() {
        assertThatThrownBy(() -> retry(() -> {
                    throw new RollcallException(ExitCode.CONFIG, "no such group");
                }))
                .hasMessage("no such group");
        assertThat(attempts).hasValue(1);
    }

    @Test
    void endsWhenTheEndIsAskedFor() {
        assertThatThrownBy(() -> retry(() -> {
                    if (attempts.get() == 3) {
                        shutdown.request("SIGTERM");
                    }
                    throw new RollcallException(ExitCode.UNAVAILABLE, "away");
                }))
                .hasMessage("away");
        assertThat(attempts).hasValue(3);
    }
}
