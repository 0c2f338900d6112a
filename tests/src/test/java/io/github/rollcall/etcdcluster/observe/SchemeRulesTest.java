package io.github.rollcall.etcdcluster.observe;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdMembership;
import io.github.rollcall.etcdcluster.ClusterScene;
import io.github.rollcall.etcdcluster.files.DataDirectory;
import io.github.rollcall.etcdcluster.node.EtcdPort;
import io.github.rollcall.etcdcluster.observe.Decision.Verdict;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which schemes a node uses. A member is written as its client scheme and its peer scheme, with "-" if it has never served. */
class SchemeRulesTest extends ClusterScene {
    private static final String CERTIFICATES = "ETCD_CERT_FILE=a ETCD_PEER_CERT_FILE=a";

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # settings                                  | data        | responding members     | result
                                                        |             |                        | http http
            ETCD_CERT_FILE=a                            |             |                        | https http
            ETCD_PEER_CERT_FILE=a                       |             |                        | http https
            ETCD_PEER_AUTO_TLS=true                     |             |                        | http https
            ETCD_PEER_AUTO_TLS=false ETCD_CERT_FILE=    |             |                        | http http
            ETCD_LISTEN_CLIENT_URLS=https://a:1         |             |                        | https http
            CERTS ETCD_CLIENT_SCHEME=http               |             |                        | http https
            CERTS ETCD_CLIENT_SCHEME=                   |             |                        | https https
            CERTS                                       | http http   |                        | http http
            CERTS ETCD_LISTEN_CLIENT_URLS=https://a:1   | http https  |                        | http https
                                                        | https https |                        | https https
                                                        | https https | http http              | https https
            CERTS                                       | http http   | https https            | http http
            ETCD_CLIENT_SCHEME=https                    | http http   |                        | https http
            CERTS ETCD_PEER_SCHEME=http                 | https https |                        | https http
            CERTS                                       | - https     |                        | https https
            CERTS                                       | - http      | http http              | http http
            CERTS                                       | empty       |                        | https https
            CERTS                                       | unreadable  |                        | http http
            CERTS                                       | unreadable  | https https            | https https
            CERTS ETCD_ADVERTISE_CLIENT_URLS=https://a  | unreadable  |                        | https http
            CERTS ETCDCTL_ENDPOINTS=https://a           | unreadable  |                        | https http
            ETCDCTL_ENDPOINTS=https://a                 | unreadable  |                        | http http
            CERTS                                       |             | http http              | http http
            CERTS                                       |             | http https             | http https
                                                        |             | https https            | https https
            CERTS                                       |             | http https, http http  | http https
                                                        |             | http https, http http  | http http
            CERTS                                       |             | - http                 | https http
            """)
    void schemes(String settings, String own, String others, String expected) {
        variables(settings == null ? "" : settings.replace("CERTS", CERTIFICATES));
        if (own != null && own.contains(" ")) {
            dataOf(1, member(1, A, own));
        } else if (own != null) {
            data = new DataDirectory(true, 1, 7, new EtcdMembership(7, List.of()), false, own.equals("unreadable"));
        }
        if (others != null) {
            Stream.of(others.split(", ")).forEach(schemes -> members(member(2 + listed.size(), B, schemes)));
            servingAt(B, 2);
        }

        assertThat(view(A).urls().clientScheme() + " " + view(A).urls().peerScheme())
                .isEqualTo(expected);
    }

    @Test
    void aMemberFollowsAnUpdateOfItsPeerUrlToHttps() {
        dataOf(1, member(1, A, "http http"));
        members(member(1, A, "http https"));
        servingAt(B, 2);

        assertThat(view(A).urls()).isEqualTo(options.urls("http", "https"));
    }

    @ParameterizedTest
    @CsvSource({"'', https, http", "ETCD_CLIENT_SCHEME=http, http, http", "ETCD_PEER_SCHEME=https, https, https"})
    void theAlternativeChangesOnlyTheSchemesThatTheUserHasNotChosen(String settings, String client, String peer) {
        variables(settings);

        assertThat(SchemeRules.alternative(options, options.urls("http", "https")))
                .isEqualTo(options.urls(client, peer));
    }

    @Test
    void eachPortHasItsOwnTlsSettings() {
        Map<String, String> variables = Map.of("ETCD_CLIENT_CRL_FILE", "a", "ETCD_PEER_CERT_ALLOWED_CN", "a");

        assertThat(EtcdPort.CLIENT.tlsSettings(variables)).containsExactly("ETCD_CLIENT_CRL_FILE");
        assertThat(EtcdPort.PEER.tlsSettings(variables)).containsExactly("ETCD_PEER_CERT_ALLOWED_CN");
    }

    @Test
    void aMemberIgnoresAnotherCluster() {
        variables(CERTIFICATES);
        dataOf(1);
        anotherClusterAt(B, true);

        assertThat(view(A).urls()).isEqualTo(options.urls("https", "https"));
    }

    @Test
    void aNodeWithoutACertificateIsNotAddedToAClusterWithTls() {
        group(A, B);
        notListeningAt(A);
        members(member(2, B, "https http"));
        servingAt(B, 2);

        refuses("ETCD_CERT_FILE is not set");
        for (String remedy : List.of("ETCD_CERT_FILE=a", "ETCD_CLIENT_SCHEME=https")) {
            variables(remedy);
            decides(Verdict.JOIN);
        }
    }

    @Test
    void noClusterIsFoundedWithAutomaticClientTls() {
        desired = 1;
        group(A);
        notListeningAt(A);
        variables("ETCD_AUTO_TLS=true");

        refuses("ETCD_AUTO_TLS");
        for (String remedy : List.of("ETCD_CERT_FILE=a", "ETCD_CLIENT_SCHEME=http")) {
            variables("ETCD_AUTO_TLS=true " + remedy);
            decides(Verdict.NEW);
        }
    }

    private void variables(String lines) {
        Map<String, String> variables = Stream.of(lines.split(" "))
                .filter(line -> !line.isEmpty())
                .map(line -> line.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
        options.readEnvironment(variables);
    }

    private EtcdMember member(long id, String name, String schemes) {
        String[] parts = schemes.split(" ", 2);
        var urls = options.urls(parts[0], parts[1]);
        List<String> clientUrls = parts[0].equals("-") ? List.of() : List.of(urls.client(address(name)));
        return new EtcdMember(id, name, List.of(urls.peer(address(name))), clientUrls, false);
    }
}
