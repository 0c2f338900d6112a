package io.github.rollcall.harness.aws;

import java.time.Duration;

/** The ways in which AWS fails during a campaign. */
public enum Outage {
    DOWN,
    SLOW,
    STALLED,
    SLOW_AND_STALLED,
    STALE;

    /** This is just too slow for a host that takes turns. */
    private static final Duration LATENCY = Duration.ofMillis(3_500);

    /** Starts the outage, which ends by itself. */
    public void begin(StrictAws aws, Duration length) {
        switch (this) {
            case DOWN -> aws.down(length);
            case SLOW -> aws.slow(LATENCY, length);
            case STALLED -> aws.stallRegistrations(length);
            case SLOW_AND_STALLED -> aws.slow(LATENCY, length).stallRegistrations(length);
            case STALE -> aws.staleReads(length);
        }
    }
}
