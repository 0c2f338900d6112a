package io.github.rollcall.etcdcluster.probe;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcdcluster.probe.ProbeResult.Kind;
import io.github.rollcall.etcdcluster.probe.ProbeResult.Port;
import io.github.rollcall.etcdcluster.probe.ProbeResult.PortState;
import io.github.rollcall.etcdcluster.probe.Prober.Place;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.Ports;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What real members, and none, answer to {@link Prober}. */
class ProberTest {
    private final Duration timeout = Duration.ofSeconds(2);

    private ProbeResult probe(String user, Place place) {
        EtcdOptions options = new EtcdOptions();
        options.readEnvironment(Map.of("ETCDCTL_USER", user));
        try (Prober prober = new Prober(options, null, timeout, Prober.Need.STATUS)) {
            return prober.probe(List.of(place), null).get(0);
        }
    }

    private static String peerUrl(EtcdServer member) {
        try (EtcdConnection etcd = member.connect()) {
            return etcd.cluster().members().members().stream()
                    .filter(m -> m.clientUrls().contains(member.url().toString()))
                    .findFirst()
                    .orElseThrow()
                    .peerUrls()
                    .get(0);
        }
    }

    /** It answers a login after 7 s, with an error. */
    @Test
    @Tag("servers")
    void aMemberWithUsersAndWithoutAQuorumIsLeaderless() {
        List<EtcdServer> members = EtcdServer.startCluster(2);
        EtcdServer left = members.get(0);
        try {
            String peerUrl = peerUrl(left);
            left.enableAuth("secret");
            members.get(1).kill();

            ProbeResult found =
                    probe("root:secret", new Place("left", left.url().toString(), peerUrl));

            assertThat(found.kind(list -> list.isFounding(""))).as("%s", found).isEqualTo(Kind.LEADERLESS);
        } finally {
            members.forEach(EtcdServer::close);
        }
    }

    /** As on a system in French: the message is the system's. */
    @Test
    void aPortThatRefusesIsClosedInEveryLanguage() {
        assertThat(Prober.stateAfter(new ConnectException("Connexion refus\u00e9e")))
                .isEqualTo(PortState.REFUSED);
        assertThat(Prober.stateAfter(new SocketTimeoutException("Connect timed out")))
                .isEqualTo(PortState.SILENT);
        assertThat(Prober.stateAfter(new NoRouteToHostException("No route to host")))
                .isEqualTo(PortState.SILENT);
    }

    /** It took a connection just before. */
    @Test
    void aPeerPortThatHasClosedSinceIsNoOtherProgram() {
        try (Prober prober = new Prober(null, null, timeout, Prober.Need.STATUS)) {
            Port port = prober.askPeer(URI.create("http://127.0.0.1:" + Ports.next()));

            assertThat(port).isEqualTo(Port.unanswered(PortState.REFUSED));
        }
    }
}
