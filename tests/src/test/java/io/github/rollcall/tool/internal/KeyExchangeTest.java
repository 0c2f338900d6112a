package io.github.rollcall.tool.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Authority;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.harness.Tier;
import java.net.InetAddress;
import java.net.URI;
import java.util.List;
import java.util.concurrent.FutureTask;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("each-jdk")
class KeyExchangeTest {
    @ParameterizedTest
    @CsvSource({
        "x25519 secp256r1 secp384r1 secp521r1,      x25519 secp384r1 secp256r1 secp521r1",
        "X25519MLKEM768 x25519 secp256r1 secp384r1, X25519MLKEM768 x25519 secp384r1 secp256r1",
        "secp256r1 secp384r1,                       unchanged",
        "x25519 secp384r1 secp256r1,                unchanged",
        "x25519 secp256r1,                          unchanged",
        "x25519 secp384r1,                          unchanged",
    })
    void onlyTheTwoCurvesChangePlaces(String offered, String expected) {
        assertThat(KeyExchange.reordered(List.of(offered.split(" ", -1)))
                        .map(groups -> String.join(" ", groups))
                        .orElse("unchanged"))
                .isEqualTo(expected);
    }

    @Test
    void theSharedSocketsDifferFromTheDefaultOnlyInThatOrder() throws Exception {
        HttpsURLConnection https =
                (HttpsURLConnection) URI.create("https://localhost/").toURL().openConnection();
        try (SSLSocket standard = (SSLSocket) https.getSSLSocketFactory().createSocket()) {
            TlsSockets.useFor(https);
            try (SSLSocket shared = (SSLSocket) https.getSSLSocketFactory().createSocket()) {
                assertThat(shared.getEnabledProtocols()).isEqualTo(standard.getEnabledProtocols());
                assertThat(shared.getEnabledCipherSuites()).isEqualTo(standard.getEnabledCipherSuites());
                assertThat(groups(shared))
                        .containsExactlyInAnyOrder(groups(standard))
                        .containsSubsequence("secp384r1", "secp256r1");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"TLSv1.3, secp256r1", "TLSv1.3, secp384r1", "TLSv1.3, x25519", "TLSv1.2, secp256r1"})
    @Tag(Tier.SLOW)
    void aServerWithOnlyOneGroupIsReached(String protocol, String group) throws Exception {
        SSLContext context = Authority.shared().contextFor("localhost");
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (SSLServerSocket server = (SSLServerSocket) Ports.listen(context.getServerSocketFactory(), 1)) {
            SSLParameters restricted = server.getSSLParameters();
            restricted.setProtocols(new String[] {protocol});
            restricted.setNamedGroups(new String[] {group});
            server.setSSLParameters(restricted);
            FutureTask<Integer> received = new FutureTask<>(() -> {
                try (var accepted = server.accept()) {
                    return accepted.getInputStream().read();
                }
            });
            new Thread(received).start();

            try (SSLSocket client =
                    (SSLSocket) context.getSocketFactory().createSocket(loopback, server.getLocalPort())) {
                SSLParameters parameters = client.getSSLParameters();
                assertThat(KeyExchange.reorder(parameters)).isTrue();
                client.setSSLParameters(parameters);
                client.getOutputStream().write(7);

                assertThat(received.get()).isEqualTo(7);
                assertThat(client.getSession().getProtocol()).isEqualTo(protocol);
            }
        }
    }

    private static String[] groups(SSLSocket socket) {
        return socket.getSSLParameters().getNamedGroups();
    }
}
