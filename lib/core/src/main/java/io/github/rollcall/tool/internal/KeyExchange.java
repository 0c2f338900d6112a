package io.github.rollcall.tool.internal;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.NullMarked;

/**
 * Orders the groups that a TLS client offers for the key exchange, so that its first handshake is fast.
 *
 * <p>A client sends an X25519 key, and a key for its first NIST curve in case the server lacks X25519. That curve is P-256 by
 * default, for which JDK 25 first computes a table in about 0.1 s. P-384 needs no table and is stronger, so the two curves change
 * places. The same groups are offered, and a server that supports only P-256 requests that key with one more round trip.
 */
@NullMarked
public final class KeyExchange {
    /** This release introduced the methods of {@link SSLParameters} for groups. */
    private static final int FIRST_JDK = 20;

    private KeyExchange() {}

    /**
     * Applies the order to the parameters of a connection.
     *
     * @return false if the parameters are unchanged, because the user has chosen the groups or the JDK is too old
     */
    public static boolean reorder(SSLParameters parameters) {
        if (Runtime.version().feature() < FIRST_JDK || System.getProperty("jdk.tls.namedGroups") != null) {
            return false;
        }
        try {
            String[] offered =
                    (String[]) SSLParameters.class.getMethod("getNamedGroups").invoke(parameters);
            Optional<List<String>> groups = offered == null ? Optional.empty() : reordered(List.of(offered));
            if (groups.isPresent()) {
                Object names = groups.get().toArray(new String[0]);
                SSLParameters.class.getMethod("setNamedGroups", String[].class).invoke(parameters, names);
            }
            return groups.isPresent();
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("SSLParameters lacks the methods for named groups", e);
        }
    }

    /** Returns the new order, or empty if P-256 is the first choice or does not precede P-384. */
    static Optional<List<String>> reordered(List<String> groups) {
        int p256 = groups.indexOf("secp256r1");
        int p384 = groups.indexOf("secp384r1");
        if (p256 <= 0 || p384 < p256) {
            return Optional.empty();
        }
        List<String> changed = new ArrayList<>(groups);
        Collections.swap(changed, p256, p384);
        return Optional.of(changed);
    }
}
