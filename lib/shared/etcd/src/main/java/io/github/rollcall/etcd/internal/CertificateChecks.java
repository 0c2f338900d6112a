package io.github.rollcall.etcd.internal;

import io.github.rollcall.check.internal.Checklist;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcd.PemFiles;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.NullMarked;

/** Checks that the certificates for etcd are valid and do not expire soon. */
@NullMarked
final class CertificateChecks {
    private static final Duration NOTICE = Duration.ofDays(30);

    private CertificateChecks() {}

    static void add(Checklist list, EtcdOptions options, List<URI> endpoints, Duration timeout, Instant now) {
        List<URI> secure = endpoints.stream()
                .filter(url -> "https".equals(url.getScheme()))
                .toList();
        if (secure.isEmpty()) {
            return;
        }
        Path trust = options.trust();
        if (trust != null) {
            // A bundle may keep an expired CA beside its successor.
            list.add(
                    "etcd CA certificate",
                    () -> validity(
                            trust.toString(),
                            PemFiles.certificates(trust).stream()
                                    .max(Comparator.comparing(X509Certificate::getNotAfter))
                                    .orElseThrow(),
                            now));
        }
        Path certificate = options.certificate();
        if (certificate != null) {
            list.add("etcd client certificate", () -> {
                // This fails if the key does not belong to the certificate.
                var _ = PemFiles.sslContext(null, certificate, options.key());
                return validity(
                        certificate.toString(),
                        PemFiles.certificates(certificate).get(0),
                        now);
            });
        }
        for (URI endpoint : secure) {
            list.add("etcd certificate of " + endpoint.getAuthority(), () -> {
                Finding finding = server(options, endpoint, timeout, now);
                return endpoints.size() > 1 ? finding.orWarning("the tool needs another endpoint") : finding;
            });
        }
    }

    /** The rows for the endpoints and the quorum report a failed connection, so this row only tests the validity period. */
    private static Finding server(EtcdOptions options, URI endpoint, Duration timeout, Instant now) {
        SSLContext context = PemFiles.sslContext(options.trust(), options.certificate(), options.key());
        try (SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket()) {
            socket.connect(new InetSocketAddress(endpoint.getHost(), endpoint.getPort()), (int) timeout.toMillis());
            socket.setSoTimeout((int) timeout.toMillis());
            socket.startHandshake();
            return validity(
                    "the certificate", (X509Certificate) socket.getSession().getPeerCertificates()[0], now);
        } catch (IOException e) {
            return failedHandshake(e);
        }
    }

    private static Finding failedHandshake(IOException failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateExpiredException) {
                return Finding.failed(
                        ExitCode.UNAVAILABLE,
                        "the certificate or its CA certificate has expired (" + cause.getMessage() + ")",
                        "renew the certificate");
            }
            if (cause instanceof CertificateNotYetValidException) {
                return Finding.failed(
                        ExitCode.UNAVAILABLE,
                        "the certificate or its CA certificate is not valid yet (" + cause.getMessage() + ")",
                        "check this host's clock");
            }
        }
        return Finding.notChecked("no TLS connection: " + RollcallException.reason(failure));
    }

    static Finding validity(String name, X509Certificate certificate, Instant now) {
        Instant start = certificate.getNotBefore().toInstant();
        Instant end = certificate.getNotAfter().toInstant();
        if (now.isBefore(start)) {
            return Finding.failed(
                    ExitCode.UNAVAILABLE, name + " is not valid before " + start, "check this host's clock");
        }
        if (now.isAfter(end)) {
            return Finding.failed(ExitCode.UNAVAILABLE, name + " expired at " + end, "renew the certificate");
        }
        return now.plus(NOTICE).isAfter(end)
                ? Finding.warning(name + " expires at " + end, "renew the certificate")
                : Finding.ok(name + " is valid until " + end);
    }
}
