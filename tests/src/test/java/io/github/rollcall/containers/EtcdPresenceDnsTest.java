package io.github.rollcall.containers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.harness.DockerProxy;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.MetadataServer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** {@code etcd-presence --dns} and {@code --network} with a real dockerd, etcd and CoreDNS. */
class EtcdPresenceDnsTest extends EtcdPresenceScene {
    private final String domain = own + ".example.com";

    @Test
    void coreDnsResolvesTheReplicasOfAllHosts() throws Exception {
        CoreDns.mustBeThere();
        CoreDns dns = closed(new CoreDns(etcd(), domain, folder));
        String name = "my-shop." + domain;
        container(web + 1, "-p", "80", "-p", "443", "--label", "com.docker.compose.service=My_Shop");
        container(web + 2, "-p", "80", "-e", "SERVICE_NAME=my-shop");
        container(web + 3, "-p", "80", "--label", "rollcall.service=my-shop");
        container(db, "-p", "80", "-e", "SERVICE_NAME=my-shop", "-e", "SERVICE_IGNORE=true");
        closed(etcdPresence("--container", web + "1," + db, "--dns", domain)
                        .on(closed(MetadataServer.of("i-1", "10.0.1.7")))
                        .start())
                .says("ready");
        started("--container", web + 2, "--dns", domain, "--host-ip", "10.0.1.8")
                .says("ready");
        started("--container", web + 3, "--dns", domain, "--host-ip", "fd00::9").says("ready");

        assertThat(dns.resolve(name, "A")).containsExactlyInAnyOrder("10.0.1.7", "10.0.1.8");
        assertThat(dns.resolve(name, "AAAA")).containsExactly("fd00::9");
        assertThat(dns.resolve(name, "SRV")).hasSize(4);
        assertThat(dns.resolve("80." + name, "SRV").stream()
                        .map(record -> fields(record).get(2)))
                .containsExactlyInAnyOrder(
                        published(web + 1, "80"), published(web + 2, "80"), published(web + 3, "80"));
        String target = fields(dns.resolve("443." + name, "SRV").get(0)).get(3);
        assertThat(dns.resolve(target, "A")).containsExactly("10.0.1.7");

        docker().docker("kill", web + 1);
        await().untilAsserted(() -> assertThat(dns.resolve(name, "A")).containsExactly("10.0.1.8"));
    }

    /** Splits an SRV record into its priority, weight, port and target. */
    private static List<String> fields(String record) {
        return List.of(record.split(" ", -1));
    }

    @Test
    void aContainerIsPublishedWhileItIsOnTheNetwork() {
        docker().docker("network", "create", own);
        closed(() -> docker().docker("network", "rm", own));
        container(web, "--expose", "80", "--expose", "53/udp");
        started("--container", web, "--network", own).says("without a published port, waiting");

        docker().docker("network", "connect", own, web);
        String address = docker().docker(
                        "inspect", "--format", "{{.NetworkSettings.Networks." + own + ".IPAddress}}", web)
                .strip();
        String keys = root + "/" + web;
        awaitKeys(Map.of(
                keys + "/80/host",
                address,
                keys + "/80/port",
                "80",
                keys + "/53-udp/host",
                address,
                keys + "/53-udp/port",
                "53"));

        docker().docker("network", "disconnect", own, web);
        awaitKeys(Map.of());
    }

    @Test
    void aPathWithTwoPartsIsUsedWithAWarning() {
        container(web, "-p", "80");

        started("--container", web, "--dns", domain, "--host-ip", "10.0.1.7", "--dns-path", root + "/dns")
                .says("SRV targets that do not resolve")
                .says("ready");

        assertThat(etcd().all(root + "/dns/")).hasSize(1);
    }

    @Test
    void aContainerOnTheHostsNetworkHasTheHostsAddress() {
        container(web, "--network", "host", "--expose", "8080");

        started("--container", web, "--network", "host", "--host-ip", "10.0.1.7");

        awaitKeys(Map.of(root + "/" + web + "/8080/host", "10.0.1.7", root + "/" + web + "/8080/port", "8080"));
    }

    @Test
    void aFailedInspectionDelaysOnlyTheDnsRecords() {
        DockerProxy proxy = closed(DockerProxy.before(docker()));
        proxy.allowOnly("/containers/json", "/events", "/networks");
        container(web, "-p", "80");
        String records = "/skydns/com/example/" + own + "/";
        Run run = started(
                "--container",
                web,
                "--dns",
                domain,
                "--host-ip",
                BRIDGE,
                "--docker-host",
                proxy.host(),
                "--interval",
                "1s");
        run.says("cannot inspect the container");
        awaitKeys(keys(web, "80"));
        assertThat(etcd().all(records)).as("SERVICE_IGNORE may be set").isEmpty();

        proxy.allowOnly("/containers", "/events");

        await().until(() -> etcd().all(records).size() == 1);
        assertThat(run.count("cannot inspect the container")).isEqualTo(1);
    }
}
