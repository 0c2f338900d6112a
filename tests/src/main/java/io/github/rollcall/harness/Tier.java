package io.github.rollcall.harness;

import java.util.Locale;

/** The part of the test suite that runs. {@code tests/run} sets it in the system property {@code rollcall.tier}. */
public enum Tier {
    /** The quick tests that need no download, not even a linter. Maven runs them if it is started without {@code tests/run}. */
    PLAIN,
    /** The checks of new code, and the tests that start no server. */
    QUICK,
    /** The quick tier, and the end-to-end tests in {@code tests/core.txt}. */
    CORE,
    /** The tests of {@link #DEFAULT} that are not in {@link #CORE}. */
    REST,
    /** Every test that does not have the tag {@link #LONG}, and the boot test of one guide. Campaigns run in their short form. */
    DEFAULT,
    /** Every test. Campaigns run in their long form. */
    ALL;

    /** The tag of a test that runs only with {@code tests/run --all}, or if {@code -Dtest} names it. */
    public static final String LONG = "long";

    /** The tag of a test that starts no server but takes too long for {@code tests/run --quick}. */
    public static final String SLOW = "slow";

    /** The tag of a campaign that runs a sample in {@link #CORE}, and runs again in its short form in {@link #REST}. */
    public static final String SAMPLED = "sampled";

    /** Returns the tier of this run. */
    public static Tier current() {
        return valueOf(System.getProperty("rollcall.tier", "default").toUpperCase(Locale.ROOT));
    }

    /** Returns the size of a campaign, such as its number of seeds or steps, in this run. */
    public static int size(int shortForm, int longForm) {
        return current() == ALL ? longForm : shortForm;
    }

    /** Returns the size of a campaign that has the tag {@link #SAMPLED}. */
    public static int size(int sample, int shortForm, int longForm) {
        return current() == CORE ? sample : size(shortForm, longForm);
    }
}
