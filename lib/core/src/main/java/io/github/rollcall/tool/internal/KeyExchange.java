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
    private KeyExchange() {}

    /**
     * Applies the order to the parameters of a connection.
     *
     * @return false if the parameters are unchanged, because the user has chosen the groups or their order needs no change
     */
    public static boolean reorder(SSLParameters parameters) {
        if (System.getProperty("jdk.tls.namedGroups") != null) {
            return false;
        }
        Optional<List<String>> groups =
                Optional.ofNullable(parameters.getNamedGroups()).flatMap(offered -> reordered(List.of(offered)));
        groups.ifPresent(names -> parameters.setNamedGroups(names.toArray(String[]::new)));
        return groups.isPresent();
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
