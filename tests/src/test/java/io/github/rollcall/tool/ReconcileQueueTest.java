package io.github.rollcall.tool;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.ManualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Whom the queue gives to its workers, and when; the clock and the threads are the test's. */
class ReconcileQueueTest {
    private final ManualScheduler time = new ManualScheduler();
    private final List<String> worked = new ArrayList<>();
    private final Map<String, Optional<Duration>> outcomes = new HashMap<>();
    private final Map<String, Runnable> meanwhile = new HashMap<>();
    private final ReconcileQueue<String> queue = new ReconcileQueue<>(2, key -> key.substring(0, 1), this::work, time);

    /** What begins with the same letter is of one lane. */
    private Optional<Duration> work(String key) {
        worked.add(key);
        Runnable events = meanwhile.remove(key);
        if (events != null) {
            events.run();
        }
        Optional<Duration> next = outcomes.remove(key);
        return next == null ? Optional.empty() : next;
    }

    @Test
    void whatIsAddedWhileItRunsIsRunOnceMore() {
        meanwhile.put("a1", () -> {
            queue.add("a1");
            assertThat(worked).as("never two at once").containsExactly("a1");
            assertThat(time.waiting()).as("no second worker").isZero();
        });
        queue.add("a1");
        queue.add("a1");
        time.runAll();

        assertThat(worked).containsExactly("a1", "a1");
        assertThat(queue.isIdle()).isTrue();
    }

    @Test
    void aLaneHasAnExecutorOfItsOwn() {
        List.of("a1", "a2", "b1", "a3").forEach(queue::add);
        time.runAll();

        assertThat(worked).containsExactlyInAnyOrder("a1", "a2", "a3", "b1");
        assertThat(time.executors())
                .as("of lane a and of lane b, of two threads each")
                .containsExactly(2, 2);
    }

    @Test
    void aDelayEndsInTimeOrEarlierByAnAdd() {
        for (String key : List.of("a1", "a2")) {
            outcomes.put(key, Optional.of(Duration.ofSeconds(10)));
            queue.add(key);
        }
        time.runAll();
        assertThat(queue.isIdle()).as("delayed is idle").isTrue();
        worked.clear();

        outcomes.put("a1", Optional.of(Duration.ofSeconds(20)));
        queue.add("a1");
        time.pass(Duration.ofSeconds(9));
        assertThat(worked).containsExactly("a1");

        time.pass(Duration.ofSeconds(2));
        assertThat(worked).as("not by the alarm of the delay that has ended").containsExactly("a1", "a2");
        time.pass(Duration.ofMinutes(1));
        assertThat(worked).containsExactly("a1", "a2", "a1");
    }

    @Test
    void anEventIsNotLostWhenTheOutcomeIsADelay() {
        meanwhile.put("a1", () -> queue.add("a1"));
        outcomes.put("a1", Optional.of(Duration.ofMinutes(5)));
        queue.add("a1");
        time.runAll();

        assertThat(worked).hasSize(2);
    }
}
