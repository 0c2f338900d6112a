package io.github.rollcall.harness.traffic;

import java.time.Duration;
import java.util.List;

/**
 * The requests of one scene.
 *
 * @param outage the longest period in which every new request failed
 */
public record Losses(int sent, int failed, Duration outage) {
    /** Counts the results of requests that were sent in this order at a constant rate. */
    static Losses of(List<Boolean> successes, int perSecond) {
        int failed = 0;
        int consecutive = 0;
        int longest = 0;
        for (boolean success : successes) {
            failed += success ? 0 : 1;
            consecutive = success ? 0 : consecutive + 1;
            longest = Math.max(longest, consecutive);
        }
        return new Losses(successes.size(), failed, Duration.ofSeconds(longest).dividedBy(perSecond));
    }
}
