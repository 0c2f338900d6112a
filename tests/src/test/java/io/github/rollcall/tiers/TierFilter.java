package io.github.rollcall.tiers;

import io.github.rollcall.harness.Tier;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;

/** Selects the tests of a {@link Tier}. JUnit finds this filter as a service. */
public final class TierFilter implements PostDiscoveryFilter {
    /** The checks of new code start linters, and belong to every tier. */
    private static final String CHECKS = "io.github.rollcall.checks.";

    private final Tier tier;
    private final ServerUse servers = new ServerUse();

    public TierFilter() {
        this(Tier.current());
    }

    TierFilter(Tier tier) {
        this.tier = tier;
    }

    @Override
    public FilterResult apply(TestDescriptor test) {
        return FilterResult.includedIf(
                !(test.getSource().orElse(null) instanceof MethodSource method) || includes(test, method));
    }

    private boolean includes(TestDescriptor test, MethodSource method) {
        return switch (tier) {
            case ALL -> true;
            case DEFAULT -> !hasTag(test, Tier.LONG);
            case QUICK ->
                !hasTag(test, Tier.LONG)
                        && !hasTag(test, Tier.SLOW)
                        && (method.getClassName().startsWith(CHECKS)
                                || !servers.mayStart(method.getJavaClass(), method.getJavaMethod()));
        };
    }

    private static boolean hasTag(TestDescriptor test, String tag) {
        return test.getTags().contains(TestTag.create(tag));
    }
}
