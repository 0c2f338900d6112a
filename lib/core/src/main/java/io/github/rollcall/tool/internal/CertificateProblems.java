package io.github.rollcall.tool.internal;

import java.io.File;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Explains why the JDK refused the certificate of a server, where its own message does not mention a certificate. */
@NullMarked
public final class CertificateProblems {
    private static final Pattern WRONG_HOST = Pattern.compile("No (subject alternative|name matching) .*");
    private static final Pattern WRONG_TIME = Pattern.compile("Not(Before|After): .*");
    private static final String TRUST_STORE = "javax.net.ssl.trustStore";

    private CertificateProblems() {}

    /** Returns a clause about the trust store that the user has set, or empty if that store did not cause the JDK's message. */
    public static Optional<String> explainTrustStore(String message) {
        return explainTrustStore(message, System.getProperty(TRUST_STORE, ""));
    }

    static Optional<String> explainTrustStore(String message, String file) {
        // NONE selects a store that is not a file, such as a hardware token.
        if (file.isEmpty() || file.equals("NONE")) {
            return Optional.empty();
        }
        String store = "the trust store " + file + " (" + TRUST_STORE + ")";
        if (message.contains("problem accessing trust store")) {
            return Optional.of(store + " cannot be opened; it must be a PKCS12 or JKS file, and " + TRUST_STORE
                    + "Password must match");
        }
        if (message.contains("trustAnchors parameter must be non-empty")) {
            return Optional.of(store + " has no readable certificate; a PKCS12 file needs " + TRUST_STORE + "Password");
        }
        // The JDK uses its own trust store without a warning if it cannot read the file.
        boolean isReadable = new File(file).isFile() && new File(file).canRead();
        if (message.contains("unable to find valid certification path") && !isReadable) {
            return Optional.of(store + " is missing or unreadable, and the server's certificate is not signed by a CA"
                    + " in the JDK's own trust store");
        }
        return Optional.empty();
    }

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
