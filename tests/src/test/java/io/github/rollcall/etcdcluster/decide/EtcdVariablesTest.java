package io.github.rollcall.etcdcluster.decide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.etcd.internal.Runbooks;
import io.github.rollcall.etcdcluster.ClusterScene;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which of the user's variables for etcd cause a warning. */
class EtcdVariablesTest extends ClusterScene {
    @ParameterizedTest
    @CsvSource({
        "ETCD_CERT_FILE=node.pem,                          client, ETCD_CLIENT_SCHEME",
        "ETCD_AUTO_TLS=true,                               client, ETCD_CLIENT_SCHEME",
        "ETCD_LISTEN_CLIENT_URLS=https://0.0.0.0:2379,     client, ETCD_CLIENT_SCHEME",
        "ETCD_PEER_AUTO_TLS=1,                             peer,   ETCD_PEER_SCHEME",
        "ETCD_INITIAL_ADVERTISE_PEER_URLS=https://a:2380,  peer,   ETCD_PEER_SCHEME"
    })
    void aPortThatStaysOpenFailsTheCheckUntilItHasAScheme(String line, String port, String variable) {
        assertThat(conflicts(line)).noneMatch(finding -> finding.detail().contains("unencrypted"));
        dataOf(1, started(1, A));

        Finding open = conflicts(line).get(0);

        assertThat(open.exit()).isEqualTo(78);
        assertThat(open.detail()).contains(port + " port is open and unencrypted", line.split("=", 2)[0]);
        assertThat(open.remedy()).contains(Runbooks.TLS, variable + "=http");
        assertThat(conflicts(line, variable + "=http").get(0).result()).isEqualTo(Finding.Result.WARNING);
        assertThat(conflicts(line, variable + "=https"))
                .noneMatch(finding -> finding.detail().contains("unencrypted"));
    }

    @Test
    void aTlsSettingWithoutACertificateCausesAWarning() {
        assertThat(conflicts("ETCD_CLIENT_CERT_AUTH=true")).singleElement().satisfies(finding -> {
            assertThat(finding.result()).isEqualTo(Finding.Result.WARNING);
            assertThat(finding.detail()).contains("client port is open and unencrypted");
        });
    }

    @ParameterizedTest
    @CsvSource({
        "ETCD_NAME=mine,                                  replaces it with ETCD_NAME=i-0000000a",
        "ETCD_LISTEN_CLIENT_URLS=http://127.0.0.1:2379,   replaces it with ETCD_LISTEN_CLIENT_URLS=http://0.0.0.0:2379",
        "ETCD_LISTEN_PEER_URLS=http://0.0.0.0:7001,       ETCD_LISTEN_PEER_URLS has no effect",
        "ETCD_ADVERTISE_CLIENT_URLS=http://etcd:2379,     ETCD_ADVERTISE_CLIENT_URLS has no effect",
        "ETCD_INITIAL_ADVERTISE_PEER_URLS=http://a:2380,  ETCD_INITIAL_ADVERTISE_PEER_URLS has no effect",
        "ETCD_DISCOVERY_SRV=example.com,                  ETCD_DISCOVERY_SRV has no effect",
        "ETCD_CONFIG_FILE=etcd.yml ETCD_NAME=mine,        etcd will ignore this tool's output"
    })
    void everyOtherConflictHasOneWarning(String lines, String detail) {
        assertThat(conflicts(lines.split(" ")))
                .singleElement()
                .extracting(Finding::detail)
                .asString()
                .contains(detail);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ETCD_INITIAL_CLUSTER=a=https://a:2380",
                "ETCD_INITIAL_CLUSTER_STATE=new",
                "ETCD_INITIAL_CLUSTER_TOKEN=mine",
                "ETCD_CLIENT_CERT_AUTH=false",
                "ETCD_PEER_AUTO_TLS=0",
                "ETCD_CONFIG_FILE=",
                "ETCD_NAME=",
                "ETCD_SNAPSHOT_COUNT=1"
            })
    void harmlessVariablesAreNotReported(String line) {
        assertThat(conflicts(line)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"ETCD_DISCOVERY", "ETCD_DISCOVERY_SRV", "ETCD_DISCOVERY_ENDPOINTS", "ETCD_DISCOVERY_TOKEN"})
    void aDiscoveryVariableIsEmptiedWheneverItIsSet(String name) {
        assertThat(conflicts()).isEmpty();
        assertThat(EtcdEnvironment.ofFounder(view(A), list(A)).lines()).noneMatch(line -> line.contains("DISCOVERY"));
        assertThat(conflicts(name + "=")).isEmpty();
        assertThat(EtcdEnvironment.ofFounder(view(A), list(A)).lines()).contains(name + "=");

        assertThat(conflicts(name + "=secret"))
                .singleElement()
                .asString()
                .contains(name)
                .doesNotContain("secret");
        for (EtcdEnvironment output : List.of(
                EtcdEnvironment.ofFounder(view(A), list(A)),
                EtcdEnvironment.ofExistingMember(view(A), list(A)),
                EtcdEnvironment.ofRestart(view(A), list(A)))) {
            assertThat(output.lines())
                    .filteredOn(line -> line.contains("DISCOVERY"))
                    .containsExactly(name + "=");
        }
    }

    @Test
    void noOtherLineMayBeEmpty() {
        assertThatThrownBy(() -> new EtcdEnvironment(List.of("ETCD_INITIAL_CLUSTER=")))
                .hasMessageContaining("cannot be written");
    }

    @Test
    void theOutputOfAnEarlierStartIsNotReported() {
        assertThat(conflicts(EtcdEnvironment.ofFounder(view(A), list(A)).lines().toArray(String[]::new)))
                .isEmpty();
    }

    @Test
    void theGuidesSettingsAreNotReported() throws IOException {
        String[] lines = Files.readAllLines(ToolRunner.root().resolve("docs/guides/etcd-cluster.md")).stream()
                .filter(line -> line.matches("ETCD_[A-Z_]+=.*"))
                .toArray(String[]::new);

        assertThat(conflicts(lines)).isEmpty();
        assertThat(view(A).urls()).isEqualTo(options.urls("https", "https"));
    }

    private List<Finding> conflicts(String... lines) {
        Map<String, String> variables = Stream.of(lines)
                .map(line -> line.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
        options.readEnvironment(variables);
        return EtcdVariables.conflicts(view(A));
    }
}
