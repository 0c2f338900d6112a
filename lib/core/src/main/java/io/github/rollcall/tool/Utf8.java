package io.github.rollcall.tool;

import java.util.Map;

/**
 * Java decodes arguments by the locale, and loses the letters that it does not have. So the launchers of this project start it
 * with {@code LC_ALL=C.UTF-8}; what a tool runs gets the locale back that was set before.
 */
final class Utf8 {
    /** The variable in which the launchers keep what {@code LC_ALL} was. */
    private static final String BEFORE = "ROLLCALL_LC_ALL";

    private Utf8() {}

    /** @throws RollcallException usage, where an argument may not be what was given: no UTF-8, or through a JBang without that locale */
    static void check(String... args) {
        // Java itself makes U+FFFD of such letters, JBang a question mark.
        boolean isExact = Boolean.getBoolean("rollcall.exact")
                || System.getProperty("sun.jnu.encoding", "UTF-8").equals("UTF-8");
        for (int i = 0; i < args.length; i++) {
            if (args[i].indexOf('\uFFFD') >= 0 || (!isExact && args[i].indexOf('?') >= 0)) {
                // The argument may be a secret, so only its position is shown.
                throw new RollcallException(
                        ExitCode.USAGE,
                        "argument " + (i + 1) + " may have lost characters that are not valid UTF-8 or are not in the"
                                + " locale; set LC_ALL=C.UTF-8, and install that locale");
            }
        }
    }

    /** Gives a command the locale that the tool was started with: in a UTF-8 locale grep leaves out lines that are not UTF-8. */
    public static void restoreLocale(Map<String, String> environment) {
        String before = environment.remove(BEFORE);
        if (before != null) {
            environment.put("LC_ALL", before);
            environment.remove("LC_ALL", "");
        }
    }
}
