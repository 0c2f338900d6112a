package io.github.rollcall.etcdcluster.health;

import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcd.PemFiles;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Reads the expiry dates of the certificates that this node depends on. The member's own certificates are taken from its ports,
 * because its files can be inside a container or named by flags.
 *
 * @param variables the environment, which etcd is expected to share
 */
@NullMarked
public record Certificates(EtcdOptions etcd, Map<String, String> variables) {
    private static final int TIMEOUT_MILLIS = 5000;

    /** Reads the files, and the certificates that the member presents at its https URLs. */
    public List<CertificateExpiry> read(Optional<EtcdMember> local) {
        List<CertificateExpiry> found = new ArrayList<>();
        local.flatMap(member -> secure(member.clientUrls())).ifPresent(url -> found.add(served("client-port", url)));
        local.flatMap(member -> secure(member.peerUrls())).ifPresent(url -> found.add(served("peer-port", url)));
        // A chain ends with its first expiry. A bundle of CAs may keep an expired CA beside its successor.
        addFile(found, "cert", etcd.certificate(), Collections::min);
        addFile(found, "peer-client-cert", readable("ETCD_PEER_CLIENT_CERT_FILE"), Collections::min);
        addFile(found, "cacert", etcd.trust(), Collections::max);
        addFile(found, "client-ca", readable("ETCD_TRUSTED_CA_FILE"), Collections::max);
        addFile(found, "peer-ca", readable("ETCD_PEER_TRUSTED_CA_FILE"), Collections::max);
        return found;
    }

    private static Optional<String> secure(List<String> urls) {
        return urls.stream().filter(url -> url.startsWith("https://")).findFirst();
    }

    /** A variable is skipped if its file is unreadable, because it may name a path inside etcd's container. */
    private @Nullable Path readable(String variable) {
        String file = variables.getOrDefault(variable, "");
        return !file.isEmpty() && Files.isReadable(Path.of(file)) ? Path.of(file) : null;
    }

    private static void addFile(
            List<CertificateExpiry> found,
            String name,
            @Nullable Path file,
            Function<List<Instant>, Instant> decisive) {
        if (file == null) {
            return;
        }
        try {
            found.add(new CertificateExpiry.Known(
                    name, file.toString(), decisive.apply(ends(PemFiles.certificates(file)))));
        } catch (RollcallException e) {
            found.add(new CertificateExpiry.Unknown(name, file.toString(), String.valueOf(e.getMessage())));
        }
    }

    private static CertificateExpiry served(String name, String url) {
        ChainRecorder recorder = new ChainRecorder();
        String reason = "no certificate was presented";
        try {
            URI address = URI.create(url);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {recorder}, null);
            try (SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket()) {
                socket.connect(new InetSocketAddress(address.getHost(), address.getPort()), TIMEOUT_MILLIS);
                socket.setSoTimeout(TIMEOUT_MILLIS);
                socket.startHandshake();
            }
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            reason = String.valueOf(e.getMessage());
        }
        return recorder.chain.isEmpty()
                ? new CertificateExpiry.Unknown(name, url, reason)
                : new CertificateExpiry.Known(name, url, Collections.min(ends(recorder.chain)));
    }

    private static List<Instant> ends(List<X509Certificate> certificates) {
        return certificates.stream()
                .map(certificate -> certificate.getNotAfter().toInstant())
                .toList();
    }

    /** Keeps the server's certificates, even expired ones, and then ends the handshake. It trusts nobody. */
    private static final class ChainRecorder implements X509TrustManager {
        private List<X509Certificate> chain = List.of();

        @Override
        public void checkServerTrusted(X509Certificate[] presented, String type) throws CertificateException {
            chain = List.of(presented);
            throw new CertificateException("only the expiry date is needed");
        }

        @Override
        public void checkClientTrusted(X509Certificate[] presented, String type) throws CertificateException {
            throw new CertificateException("this is not a server");
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
