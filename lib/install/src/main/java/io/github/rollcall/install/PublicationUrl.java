package io.github.rollcall.install;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * The address at which clients reach published files.
 *
 * @param base the address, without a slash at its end
 */
@NullMarked
record PublicationUrl(String base) {
    /** These characters are special in a shell, or separate the values of a JBang directive. */
    private static final Pattern SPECIAL = Pattern.compile("['$`\\\\;|(){}*!,]");

    /**
     * Checks an address that the user gave.
     *
     * @param option the option that gave the address, for the error message
     */
    static PublicationUrl of(String option, String url) {
        int end = url.length();
        while (end > 0 && url.charAt(end - 1) == '/') {
            end--;
        }
        String base = url.substring(0, end);
        if (!base.matches("https?://[\\w.:\\[\\]-]+(/[^?#<>&\"\\s]*)?")) {
            throw new RollcallException(
                    ExitCode.USAGE,
                    option + " is " + Printable.quote(url)
                            + ": expected a URL such as https://rollcall.example.com/tools, without credentials or a query");
        }
        return new PublicationUrl(base);
    }

    /** Returns the address with special characters percent-encoded, so that it is one word in a script. */
    String word() {
        return SPECIAL.matcher(base)
                .replaceAll(special -> "%%%02X".formatted((int) special.group().charAt(0)));
    }

    /**
     * Returns the address under which JBang trusts this publication. JBang converts the address of a raw catalog on GitHub to that
     * of the repository before it checks its trust.
     */
    String forJbang() {
        return word().replaceFirst(
                        "^https://raw\\.githubusercontent\\.com/([^/]+/[^/]+)/", "https://github.com/$1/blob/");
    }

    /**
     * Returns a script that names this publication's Maven repository, so that a copy of the script runs without the catalog. That
     * line replaces the comment on building the library.
     */
    String addRepositoryTo(String script) {
        String line = "//REPOS rollcall=" + word() + "/maven,central\n";
        return script.replaceFirst("(?m)^(// In a checkout, .*\n)?(?=//DEPS )", Matcher.quoteReplacement(line));
    }
}
