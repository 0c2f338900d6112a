package io.github.rollcall.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.grpc.Status;
import java.security.cert.CertificateExpiredException;
import java.time.Duration;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@link EtcdErrors}: what comes from etcd, from TLS and from what lies between. */
class EtcdErrorsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {"certificate_required", "bad_certificate", "certificate_expired", "unknown_ca", "decrypt_error"})
    void aClientCertificateThatIsRefusedIsNamedWithTheWayOut(String alert) {
        Status status = Status.UNAVAILABLE
                .withDescription("io exception")
                .withCause(new SSLHandshakeException("Received fatal alert: " + alert));

        assertThat(EtcdErrors.words(status))
                .startsWith("it rejects the client certificate (Received fatal alert: " + alert + "); --cert must");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            not an SSL/TLS record | the TLS handshake failed | use https:// if etcd uses TLS on this endpoint, and http:// otherwise
            unable to find valid certification path | its certificate is not signed by a trusted CA | specify --cacert
            """)
    void aHintAboutTlsIsTheRemedyOfACheck(String cause, String problem, String remedy) {
        Status status = Status.UNAVAILABLE.withCause(new SSLHandshakeException(cause));
        String detail = "etcd at https://e:2379 cannot be reached: " + problem;

        RollcallException failure = EtcdErrors.of(status.asRuntimeException(), "https://e:2379", Duration.ofSeconds(5));

        assertThat(Finding.failed(failure)).isEqualTo(Finding.failed(ExitCode.UNAVAILABLE, detail, remedy));
        // The check of the quorum shows the problem with its own remedy.
        assertThat(failure.problem()).isEqualTo(detail + "; " + remedy);
    }

    @Test
    void aServersCertificateThatHasExpiredIsNamed() {
        Exception expired = new SSLHandshakeException("PKIX path validation failed");
        expired.initCause(new CertificateExpiredException("NotAfter: Thu Jan 01 00:00:00 UTC 2026"));

        assertThat(EtcdErrors.words(Status.UNAVAILABLE.withCause(expired)))
                .isEqualTo("its certificate or its CA certificate has expired or is not valid yet"
                        + " (NotAfter: Thu Jan 01 00:00:00 UTC 2026)");
    }

    /** As gRPC translates what HTTP status a proxy's page comes with. */
    @ParameterizedTest
    @EnumSource(
            value = Status.Code.class,
            names = {"UNAUTHENTICATED", "PERMISSION_DENIED", "UNIMPLEMENTED", "UNAVAILABLE", "INTERNAL", "UNKNOWN"})
    void aProxysPageIsNoAnswerOfEtcds(Status.Code code) {
        Status page = code.toStatus()
                .withDescription("HTTP status code 403\ninvalid content-type: text/html\nDATA----\n<html>");

        RollcallException failure = EtcdErrors.of(page.asRuntimeException(), "http://e:2379", Duration.ofSeconds(5));

        assertThat(failure.exit()).isEqualTo(ExitCode.UNAVAILABLE);
        assertThat(failure)
                .hasMessage("etcd at http://e:2379 cannot be reached: the response is not from etcd's v3 API");
    }

    @Test
    void aMemberWithAFullDiskIsNotCalledUnreachable() {
        String error = "write /var/lib/etcd/member/snap/db.tmp.1561553644: no space left on device";

        RollcallException failure = EtcdErrors.of(
                Status.UNKNOWN.withDescription(error).asRuntimeException(), "http://e:2379", Duration.ofSeconds(5));

        assertThat(failure.exit()).isEqualTo(ExitCode.UNAVAILABLE);
        assertThat(failure.problem()).isEqualTo("etcd at http://e:2379 has a full disk: " + error);
    }

    @Test
    void aDeadlineThatEtcdTellsFirstIsADeadline() {
        Status late = Status.UNKNOWN.withDescription("context deadline exceeded");

        RollcallException failure = EtcdErrors.of(late.asRuntimeException(), "http://e:2379", Duration.ofSeconds(5));

        assertThat(failure).hasMessage("etcd at http://e:2379 did not respond within 5s");
        assertThat(EtcdConnection.hasTimedOut(failure)).isTrue();
    }
}
