package io.github.rollcall.etcdcluster.probe;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.github.rollcall.etcd.PemFiles;
import io.github.rollcall.etcdcluster.probe.PeerTls.PemPaths;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.HttpCall;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The peer certificate and the CA are renewed while {@code --watch} runs. */
class PeerTlsTest {
    @TempDir
    Path folder;

    private final List<HttpsServer> peers = new ArrayList<>();

    @BeforeEach
    void installTheOldFiles() throws IOException {
        for (String name : List.of("old", "new")) {
            String line = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=%1$s"
                    + " -keyout %1$s.key -out %1$s.pem -addext subjectAltName=IP:127.0.0.1";
            Run run = ToolRunner.command(line.replace("%1$s", name).split(" ", -1))
                    .start(folder, "");
            assertThat(run.exit()).as("%s", run).isZero();
        }
        Files.writeString(file("both.pem"), Files.readString(file("old.pem")) + Files.readString(file("new.pem")));
        install("old.pem", "ca.pem");
        install("old.pem", "peer.pem");
        install("old.key", "peer.key");
    }

    @AfterEach
    void stopThePeers() {
        peers.forEach(peer -> peer.stop(0));
    }

    @Test
    void aRenewedCertificateIsPresentedAsSoonAsItsKeyIsThere() throws IOException {
        URI peer = peerWith("old");
        PeerTls tls = fromEtcdsVariables();
        assertThat(nameSeenBy(peer, tls)).isEqualTo("CN=old");

        install("new.pem", "peer.pem");
        assertThat(nameSeenBy(peer, tls)).isEqualTo("CN=old");
        Files.delete(file("peer.key"));
        assertThat(nameSeenBy(peer, tls)).isEqualTo("CN=old");

        install("new.key", "peer.key");
        assertThat(nameSeenBy(peer, tls)).isEqualTo("CN=new");
    }

    @Test
    void aReplacedCaIsTrustedInPlaceOfTheOldOne() throws IOException {
        URI oldPeer = peerWith("old");
        URI newPeer = peerWith("new");
        PeerTls tls = fromEtcdsVariables();
        assertThat(nameSeenBy(oldPeer, tls)).isEqualTo("CN=old");
        assertThatThrownBy(() -> nameSeenBy(newPeer, tls)).isInstanceOf(SSLHandshakeException.class);

        install("new.pem", "ca.pem");

        assertThat(nameSeenBy(newPeer, tls)).isEqualTo("CN=old");
        assertThatThrownBy(() -> nameSeenBy(oldPeer, tls)).isInstanceOf(SSLHandshakeException.class);
    }

    @Test
    void filesThatAreUnusableAtTheStartAreAConfigurationError() throws IOException {
        install("new.key", "peer.key");

        assertThatThrownBy(this::fromEtcdsVariables).isInstanceOfSatisfying(RollcallException.class, e -> {
            assertThat(e.exit()).isEqualTo(ExitCode.CONFIG);
            assertThat(e).hasMessageContaining("peer.key");
        });
    }

    private PeerTls fromEtcdsVariables() {
        Map<String, String> variables = Map.of(
                "ETCD_PEER_TRUSTED_CA_FILE", file("ca.pem").toString(),
                "ETCD_PEER_CERT_FILE", file("peer.pem").toString(),
                "ETCD_PEER_KEY_FILE", file("peer.key").toString());
        return PeerTls.of(PemPaths.NONE, variables, PemPaths.NONE);
    }

    private static String nameSeenBy(URI peer, PeerTls tls) throws IOException {
        return HttpCall.get(peer, Duration.ofMinutes(1))
                .tls(tls::apply)
                .send()
                .header("Client")
                .orElseThrow();
    }

    /** Starts a server that accepts both certificates, and returns the client's name in a header. */
    private URI peerWith(String name) throws IOException {
        HttpsServer server = HttpsServer.create(Ports.loopback(), 0);
        server.setHttpsConfigurator(
                new HttpsConfigurator(PemFiles.sslContext(file("both.pem"), file(name + ".pem"), file(name + ".key"))) {
                    @Override
                    public void configure(HttpsParameters parameters) {
                        SSLParameters mutual = getSSLContext().getDefaultSSLParameters();
                        mutual.setNeedClientAuth(true);
                        parameters.setSSLParameters(mutual);
                    }
                });
        server.createContext("/", exchange -> {
            try (HttpsExchange https = (HttpsExchange) exchange) {
                https.getResponseHeaders()
                        .set("Client", https.getSSLSession().getPeerPrincipal().getName());
                https.sendResponseHeaders(200, -1);
            }
        });
        server.start();
        peers.add(server);
        return URI.create("https://127.0.0.1:" + server.getAddress().getPort() + "/members");
    }

    private void install(String source, String target) throws IOException {
        Files.copy(file(source), file(target), REPLACE_EXISTING);
    }

    private Path file(String name) {
        return folder.resolve(name);
    }
}
