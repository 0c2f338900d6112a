package io.github.rollcall.tiers;

import io.github.rollcall.harness.Tier;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;

/** Selects the tests of a {@link Tier}. JUnit finds this filter as a service. */
public final class TierFilter implements PostDiscoveryFilter {
    /** The tests of all guides inherit the tag {@link Tier#LONG}. This one runs nevertheless, so that CI boots a guide. */
    static final String BOOTED_GUIDE = "NightlyJobGuideTest";

    /** The checks of new code start linters, and belong to the quick tier nevertheless. */
    static final String CHECKS = "io.github.rollcall.checks.";

    private final Tier tier;
    private final CoreList core;
    private final ServerUse servers = new ServerUse();

    public TierFilter() {
        this(System.getProperty("test") == null ? Tier.current() : forNamedTests(Tier.current()), CoreList.read());
    }

    TierFilter(Tier tier, CoreList core) {
        this.tier = tier;
        this.core = core;
    }

    /** Any test can be selected by name, unless the caller has also chosen a tier. Campaigns keep their short form. */
    static Tier forNamedTests(Tier tier) {
        return tier == Tier.PLAIN || tier == Tier.DEFAULT ? Tier.ALL : tier;
    }

    @Override
    public FilterResult apply(TestDescriptor test) {
        return FilterResult.includedIf(
                !(test.getSource().orElse(null) instanceof MethodSource method) || isIn(tier, test, method));
    }

    private boolean isIn(Tier part, TestDescriptor test, MethodSource method) {
        return switch (part) {
            case ALL -> true;
            case DEFAULT ->
                !hasTag(test, Tier.LONG)
                        || method.getJavaClass().getSimpleName().equals(BOOTED_GUIDE);
            case REST ->
                isIn(Tier.DEFAULT, test, method) && (hasTag(test, Tier.SAMPLED) || !isIn(Tier.CORE, test, method));
            case CORE -> core.contains(method) ? isIn(Tier.DEFAULT, test, method) : isIn(Tier.QUICK, test, method);
            case QUICK ->
                !hasTag(test, Tier.LONG)
                        && !hasTag(test, Tier.SLOW)
                        && (method.getClassName().startsWith(CHECKS)
                                || !servers.mayStart(method.getJavaClass(), method.getJavaMethod()));
            case PLAIN ->
                isIn(Tier.QUICK, test, method) && !servers.mayStart(method.getJavaClass(), method.getJavaMethod());
        };
    }

    private static boolean hasTag(TestDescriptor test, String tag) {
        return test.getTags().contains(TestTag.create(tag));
    }
}
