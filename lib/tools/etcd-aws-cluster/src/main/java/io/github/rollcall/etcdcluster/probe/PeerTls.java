package io.github.rollcall.etcdcluster.probe;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The TLS settings for requests to peer ports. They mirror the settings of this node's etcd, because the requests test whether that
 * etcd could reach its peers. Thread-safe.
 */
@NullMarked
public sealed interface PeerTls {
    /** Applies the settings to a connection that is not open yet. */
    void apply(HttpsURLConnection connection);

    /** Certificate files, each of which may be absent. The certificate and the key are given together. */
    record PemPaths(
            @Nullable Path cacert,
            @Nullable Path cert,
            @Nullable Path key) {
        public static final PemPaths NONE = new PemPaths(null, null, null);

        /** Takes the CA and the certificate from the fallback if they are absent here. */
        public PemPaths or(PemPaths fallback) {
            PemPaths identity = cert != null ? this : fallback;
            return new PemPaths(cacert != null ? cacert : fallback.cacert, identity.cert, identity.key);
        }
    }

    /** Uses the JDK's trust store, which is loaded only if a peer URL has the https scheme. */
    record SystemDefault() implements PeerTls {
        @Override
        public void apply(HttpsURLConnection connection) {}
    }

    /** Verifies the peer, and presents a certificate if there is one. Each connection uses the current files. */
    record Verified(Supplier<SSLSocketFactory> sockets) implements PeerTls {
        @Override
        public void apply(HttpsURLConnection connection) {
            connection.setSSLSocketFactory(sockets.get());
        }
    }

    /** With {@code ETCD_PEER_AUTO_TLS}, every member has a self-signed certificate, and etcd does not verify its peers. */
    record Unverified(SSLSocketFactory sockets) implements PeerTls {
        @Override
        public void apply(HttpsURLConnection connection) {
            connection.setSSLSocketFactory(sockets);
            connection.setHostnameVerifier((host, session) -> true);
        }
    }

    /** Reads the files only when a peer URL has the https scheme, so that a cluster without TLS does not depend on them. */
    final class OnFirstUse implements PeerTls {
        private final Supplier<PeerTls> source;
        private @Nullable PeerTls settings;

        public OnFirstUse(Supplier<PeerTls> source) {
            this.source = source;
        }

        @Override
        public synchronized void apply(HttpsURLConnection connection) {
            if (settings == null) {
                settings = source.get();
            }
            settings.apply(connection);
        }
    }

    /**
     * Chooses the settings. The peer options take precedence over etcd's variables, and those over the client options.
     *
     * @throws RollcallException a configuration error if a file cannot be used
     */
    static PeerTls of(PemPaths peerOptions, Map<String, String> variables, PemPaths clientOptions) {
        // These are the values that Go's strconv.ParseBool accepts as true.
        boolean isAutomatic =
                Set.of("1", "t", "T", "true", "True", "TRUE").contains(variables.getOrDefault("ETCD_PEER_AUTO_TLS", ""))
                        && variables.getOrDefault("ETCD_PEER_CERT_FILE", "").isEmpty();
        if (isAutomatic && peerOptions.equals(PemPaths.NONE)) {
            return new Unverified(acceptingAnyPeer());
        }
        PemPaths files = peerOptions
                .or(identity(variables, "ETCD_PEER_CLIENT_"))
                .or(identity(variables, "ETCD_PEER_"))
                .or(new PemPaths(
                        readable(variables, "ETCD_PEER_TRUSTED_CA_FILE").orElse(null), null, null))
                .or(clientOptions);
        if (files.equals(PemPaths.NONE)) {
            return new SystemDefault();
        }
        return new Verified(new PeerCertificates(files)::sockets);
    }

    private static PemPaths identity(Map<String, String> variables, String prefix) {
        Optional<Path> cert = readable(variables, prefix + "CERT_FILE");
        Optional<Path> key = readable(variables, prefix + "KEY_FILE");
        return cert.isPresent() && key.isPresent() ? new PemPaths(null, cert.get(), key.get()) : PemPaths.NONE;
    }

    /** A variable is skipped if its file is unreadable, because it may name a path inside etcd's container. */
    private static Optional<Path> readable(Map<String, String> variables, String name) {
        return Optional.ofNullable(variables.get(name))
                .filter(value -> !value.isEmpty())
                .map(Path::of)
                .filter(Files::isReadable);
    }

    private static SSLSocketFactory acceptingAnyPeer() {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {new AnyPeer()}, null);
            return context.getSocketFactory();
        } catch (GeneralSecurityException e) {
            throw new RollcallException(ExitCode.CONFIG, "cannot set up TLS: " + e.getMessage(), e);
        }
    }

    /** Accepts every certificate. It is used only to read member lists from peer ports; no credentials are sent there. */
    final class AnyPeer extends X509ExtendedTrustManager {
        private AnyPeer() {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
