package io.github.rollcall.tool;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("each-jdk")
class ShutdownTest {
    private static final Log LOG = Log.of("test");

    private final Simulation clock = new Simulation();
    private final List<Integer> halted = new ArrayList<>();
    private final Shutdown shutdown = clock.shutdown(halted::add);

    @Test
    void firstSignalAsksForAnOrderlyEnd() {
        assertThat(shutdown.isRequested()).isFalse();

        shutdown.signalled("TERM", LOG);

        assertThat(shutdown.isRequested()).isTrue();
        assertThat(shutdown.await()).isEqualTo("SIGTERM");
        assertThat(shutdown.signal()).hasValue("TERM");
        assertThat(halted).isEmpty();
    }

    @Test
    void secondSignalEndsAtOnceWith128PlusN() {
        List<String> before = new ArrayList<>();
        // A run that waits for the command may come to its end before the process does.
        shutdown.beforeHalt(() -> before.add("command killed: " + shutdown.exitCode(137)));
        shutdown.signalled("TERM", LOG);
        assertThat(shutdown.exitCode(0)).isZero();
        clock.sleep(Duration.ofMillis(1_001));

        shutdown.signalled("TERM", LOG);

        assertThat(before).containsExactly("command killed: 143");
        assertThat(halted).containsExactly(143);
    }

    @Test
    void aSecondSignalDoesNotLockOutWhatItWaitsFor() {
        shutdown.beforeHalt(() -> CompletableFuture.supplyAsync(shutdown::signal)
                .orTimeout(5, TimeUnit.SECONDS)
                .join());
        shutdown.signalled("TERM", LOG);

        shutdown.signalled("INT", LOG);

        assertThat(halted).containsExactly(130);
    }

    /** As GNU timeout sends TERM twice at once, and systemd and a terminal that is closed a HUP beside it. */
    @ParameterizedTest
    @CsvSource({
        "TERM,  999, TERM, ",
        "TERM, 1001, TERM, 143",
        "TERM,    0, INT, 130",
        "TERM,    0, HUP, ",
        "TERM, 5000, HUP, ",
        "HUP,   999, TERM, ",
        "HUP,  1001, TERM, 143"
    })
    void anotherSignalIsTheSecondOrTheSameRequest(String first, long millisLater, String next, Integer code) {
        shutdown.signalled(first, LOG);
        clock.sleep(Duration.ofMillis(millisLater));

        shutdown.signalled(next, LOG);

        assertThat(halted).isEqualTo(code == null ? List.of() : List.of(code));
    }

    @Test
    void aSignalAfterARequestByCodeIsTheFirst() {
        shutdown.request("command ended with 0");
        clock.sleep(Duration.ofSeconds(5));

        shutdown.signalled("TERM", LOG);

        assertThat(halted).isEmpty();
        assertThat(shutdown.await()).isEqualTo("command ended with 0");
        assertThat(shutdown.signal()).hasValue("TERM");
    }

    @Test
    void sleepsOnlyUntilTheEndIsAskedFor() throws InterruptedException {
        Shutdown real = Shutdown.byCode();
        Thread asker = new Thread(() -> real.request("enough"));
        asker.start();

        assertThat(real.sleepUnlessStopped(Duration.ofDays(1))).isFalse();

        asker.join();
        assertThat(real.sleepUnlessStopped(Duration.ofDays(1))).isFalse();
        assertThat(shutdown.sleepUnlessStopped(Duration.ofDays(1))).isTrue();
    }

    @Test
    void actionsRunOnceAlsoWhenTheyComeTooLate() {
        List<String> ran = new ArrayList<>();
        shutdown.onRequest(() -> ran.add("early"));
        shutdown.request("one");
        shutdown.request("two");
        shutdown.onRequest(() -> ran.add("late"));

        assertThat(ran).containsExactly("early", "late");
    }
}
