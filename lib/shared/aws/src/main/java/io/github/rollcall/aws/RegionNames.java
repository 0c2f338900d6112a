package io.github.rollcall.aws;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Checks the form of AWS region names. There is no list of regions, because AWS adds new ones. This class does not need
 * the AWS SDK.
 */
@NullMarked
public final class RegionNames {
    /** A region is one label of a host name. The limit also bounds the time and stack depth of the patterns. */
    private static final int LONGEST = 63;

    private static final String REGION = "[a-z]{2,4}(?:-[a-z]+)+-\\d{1,2}";
    private static final Pattern VALID = Pattern.compile(REGION);

    /** Matches Availability Zones, Local Zones and Wavelength Zones. */
    private static final Pattern ZONE = Pattern.compile("(" + REGION + ")(?:[a-z]|-[a-z0-9-]+)");

    /** Matches a region with missing or wrong separators. */
    private static final Pattern LOOSE = Pattern.compile("(us|eu|ap|sa|ca|me|af|il|mx|cn)[-_. ]*(gov)?[-_. ]*"
            + "((?:north|south)(?:east|west)?|east|west|central)[-_. ]*(\\d{1,2})?");

    private static final Pattern HOST_LABEL = Pattern.compile("[A-Za-z0-9][A-Za-z0-9-]*");

    private RegionNames() {}

    /** Returns true if the text has the form of a region, such as {@code us-east-1} or {@code us-gov-west-1}. */
    public static boolean isValid(String text) {
        return text.length() <= LONGEST && VALID.matcher(text).matches();
    }

    /**
     * Describes what was expected instead of an invalid region, and suggests the region that was probably meant. An
     * example is "a region such as us-east-1, not an Availability Zone; did you mean eu-west-1?".
     */
    public static String expectation(String text) {
        return "a region such as us-east-1"
                + (isZone(text) ? ", not an Availability Zone" : "")
                + suggestion(text)
                        .map(region -> "; did you mean " + region + "?")
                        .orElse("");
    }

    /**
     * Returns true if the text is a valid region, or a name that an emulator or a compatible service might use, such as
     * {@code local}. A misspelled AWS region is neither.
     */
    static boolean isPlausible(String text) {
        return isValid(text)
                || (text.length() <= LONGEST
                        && HOST_LABEL.matcher(text).matches()
                        && suggestion(text).isEmpty()
                        && !LOOSE.matcher(text.toLowerCase(Locale.ROOT)).lookingAt());
    }

    private static boolean isZone(String text) {
        return text.length() <= LONGEST && ZONE.matcher(text).matches();
    }

    private static Optional<String> suggestion(String text) {
        if (text.length() > LONGEST) {
            return Optional.empty();
        }
        String lower = text.strip().toLowerCase(Locale.ROOT);
        if (isValid(lower)) {
            return Optional.of(lower);
        }
        Matcher zone = ZONE.matcher(lower);
        if (zone.matches()) {
            return Optional.of(zone.group(1));
        }
        Matcher loose = LOOSE.matcher(lower);
        if (loose.matches() && loose.group(4) != null) {
            String partition = loose.group(2) == null ? "" : "-gov";
            return Optional.of(loose.group(1) + partition + "-" + loose.group(3) + "-" + loose.group(4));
        }
        return Optional.empty();
    }
}
