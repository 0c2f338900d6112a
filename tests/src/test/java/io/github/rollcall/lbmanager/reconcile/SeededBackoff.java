package io.github.rollcall.lbmanager.reconcile;

import io.github.rollcall.tool.RetryPolicies;
import io.github.rollcall.tool.internal.Backoff;
import java.time.Duration;
import java.util.Random;

/** Draws delays with full jitter, as lbmanager does, but draws the same delays in every run. */
public final class SeededBackoff implements ReconcileLoop.Backoff {
    private final Random random = new Random(1);

    @Override
    public Duration delay(RetryPolicies policy, int failures) {
        return new Backoff(policy.first(), policy.most(), 1).delay(failures, random.nextDouble());
    }
}
