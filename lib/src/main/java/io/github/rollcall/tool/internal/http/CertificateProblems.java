package io.github.rollcall.tool.internal.http;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Explains why the JDK refused the certificate of a server, where its own message does not mention a certificate. */
@NullMarked
public final class CertificateProblems {
    private static final Pattern WRONG_HOST = Pattern.compile("No (subject alternative|name matching) .*");
    private static final Pattern WRONG_TIME = Pattern.compile("Not(Before|After): .*");

    private CertificateProblems() {}

    /** Returns a clause about the server, or empty if the JDK's message is about something else. */
    public static Optional<String> explain(String message) {
        Matcher host = WRONG_HOST.matcher(message);
        if (host.find()) {
            return Optional.of("its certificate is not valid for this host name (" + host.group() + ")");
        }
        Matcher time = WRONG_TIME.matcher(message);
        if (time.find()) {
            return Optional.of(
                    "its certificate or its CA certificate has expired or is not valid yet (" + time.group() + ")");
        }
        return Optional.empty();
    }
}
