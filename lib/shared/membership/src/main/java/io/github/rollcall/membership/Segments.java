package io.github.rollcall.membership;

import io.github.rollcall.tool.IpAddress;
import java.util.Locale;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;

/**
 * Validates the segments of a key as strictly as AWS does, because one malformed name would fail a whole batch. The rules come
 * from the API references of Elastic Load Balancing and from "DNS domain name format" in the Route 53 guide.
 *
 * <p>Every method takes linear time and throws an {@link IllegalArgumentException} that names the segment.
 */
@NullMarked
final class Segments {
    private static final int LONGEST_NAME = 32;
    private static final int LONGEST_REGION = 63;
    private static final int LONGEST_DOMAIN = 253;
    private static final int LONGEST_LABEL = 63;
    private static final int LONGEST_ADDRESS = 45;
    private static final int LONGEST_QUOTATION = 80;
    private static final int HIGHEST_PORT = 65_535;

    private Segments() {}

    static void checkLength(String key) {
        if (key.length() > MemberKey.MAX_LENGTH) {
            throw new IllegalArgumentException(
                    "it has " + key.length() + " characters; the limit is " + MemberKey.MAX_LENGTH);
        }
    }

    static String region(String text) {
        if (isRegion(text)) {
            return text;
        }
        String withoutLast = text.substring(0, Math.max(0, text.length() - 1));
        if (isRegion(withoutLast) && isLower(text.charAt(text.length() - 1))) {
            throw invalid(text, "a region such as us-east-1: it is an Availability Zone of " + withoutLast);
        }
        throw invalid(text, "a region such as us-east-1");
    }

    private static boolean isRegion(String text) {
        if (text.length() > LONGEST_REGION) {
            return false;
        }
        String[] words = text.split("-", -1);
        int last = words.length - 1;
        boolean isValid = last >= 2
                && consistsOf(words[0], 2, 4, Segments::isLower)
                && consistsOf(words[last], 1, 2, Segments::isDigit);
        for (int i = 1; isValid && i < last; i++) {
            isValid = consistsOf(words[i], 1, LONGEST_REGION, Segments::isLower);
        }
        return isValid;
    }

    static String name(String text) {
        if (!consistsOf(text, 1, LONGEST_NAME, c -> isLower(c) || isUpper(c) || isDigit(c) || c == '-')
                || text.startsWith("-")
                || text.endsWith("-")) {
            throw invalid(text, "a name of at most 32 letters, digits and hyphens");
        }
        return text;
    }

    static String zone(String text) {
        if (!consistsOf(text, 1, LONGEST_NAME, c -> isUpper(c) || isDigit(c))) {
            throw invalid(text, "a hosted zone's id such as Z0123456789ABC");
        }
        return text;
    }

    /** Returns the domain name in lower case and without a final dot. */
    static String domain(String text) {
        String domain =
                text.substring(0, text.length() - (text.endsWith(".") ? 1 : 0)).toLowerCase(Locale.ROOT);
        String[] labels = domain.split("\\.", -1);
        boolean isValid = domain.length() <= LONGEST_DOMAIN && labels.length >= 2;
        for (int i = labels[0].equals("*") ? 1 : 0; isValid && i < labels.length; i++) {
            isValid = consistsOf(labels[i], 1, LONGEST_LABEL, c -> isLower(c) || isDigit(c) || c == '-' || c == '_');
        }
        if (!isValid) {
            throw invalid(domain, "a whole domain name such as www.example.com");
        }
        return domain;
    }

    static String instance(String text) {
        if (!isInstance(text)) {
            throw invalid(text, "an instance id such as i-0123456789abcdef0");
        }
        return text;
    }

    static String instanceOrAddress(String text) {
        return isInstance(text) ? text : address(text);
    }

    private static boolean isInstance(String text) {
        return text.startsWith("i-")
                && consistsOf(text.substring(2), 1, LONGEST_NAME, c -> isDigit(c) || (c >= 'a' && c <= 'f'));
    }

    /** Returns the address in its canonical form. */
    static String address(String text) {
        String canonical = text.length() <= LONGEST_ADDRESS ? IpAddress.canonical(text) : null;
        if (canonical == null) {
            throw invalid(text, text.startsWith("i-") ? "an instance id" : "an address");
        }
        return canonical;
    }

    static int port(String text) {
        if (!consistsOf(text, 1, 5, Segments::isDigit)
                || text.startsWith("0")
                || Integer.parseInt(text) > HIGHEST_PORT) {
            throw invalid(text, "a port");
        }
        return Integer.parseInt(text);
    }

    static IllegalArgumentException invalid(String text, String expected) {
        String quoted = text.length() <= LONGEST_QUOTATION ? text : text.substring(0, LONGEST_QUOTATION) + "...";
        return new IllegalArgumentException("'" + quoted + "' is not " + expected);
    }

    private static boolean consistsOf(String text, int shortest, int longest, IntPredicate isAllowed) {
        boolean isValid = text.length() >= shortest && text.length() <= longest;
        for (int i = 0; isValid && i < text.length(); i++) {
            isValid = isAllowed.test(text.charAt(i));
        }
        return isValid;
    }

    private static boolean isLower(int c) {
        return c >= 'a' && c <= 'z';
    }

    private static boolean isUpper(int c) {
        return c >= 'A' && c <= 'Z';
    }

    private static boolean isDigit(int c) {
        return c >= '0' && c <= '9';
    }
}
