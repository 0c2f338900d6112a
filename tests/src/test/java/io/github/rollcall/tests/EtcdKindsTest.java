package io.github.rollcall.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.harness.DockerServer;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.EtcdLab.Node;
import io.github.rollcall.harness.EtcdLab.Way;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRunner;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each tool that uses etcd, on etcds that are not the usual one. */
@Tag("servers")
@Tag("etcd")
class EtcdKindsTest {
    enum Kind {
        /** Authentication is on, and a client's certificate with the common name {@code etcd} is its user. */
        CERTIFICATE_USER {
            @Override
            EtcdServer start() {
                EtcdServer etcd = EtcdServer.startWithTls();
                etcd.addUser("etcd", "unused", "/lbManager/", "/rollcall/", "/containers/", "/clustercron/");
                etcd.enableAuth("secret");
                return etcd;
            }
        },
        WITHOUT_JSON_GATEWAY {
            @Override
            EtcdServer start() {
                return EtcdServer.start("--enable-grpc-gateway=false");
            }
        },
        FIRST_ENDPOINT_DEAD {
            @Override
            EtcdServer start() {
                return EtcdServer.start();
            }

            @Override
            String endpoints(EtcdServer etcd) {
                // The discard port, where nothing listens.
                return "http://127.0.0.1:9," + etcd.url();
            }
        };

        abstract EtcdServer start();

        String endpoints(EtcdServer etcd) {
            return etcd.url().toString();
        }
    }

    private static final Map<Kind, EtcdServer> ETCDS = new EnumMap<>(Kind.class);

    private final Moto moto = Moto.shared();
    private final String web = moto.classic();
    private final String id = moto.instance().instanceId();

    @BeforeAll
    static void startEtcds() {
        for (Kind kind : Kind.values()) {
            ETCDS.put(kind, kind.start());
        }
    }

    @AfterAll
    static void endEtcds() {
        ETCDS.values().forEach(EtcdServer::close);
    }

    private InProcess tool(String script, Kind kind, String... args) {
        EtcdServer etcd = ETCDS.get(kind);
        return InProcess.script(script)
                .env("ETCDCTL_ENDPOINTS", kind.endpoints(etcd))
                .args(args)
                .args(etcd.tlsOptions());
    }

    /** By the tools' own connection, because there may be no other way in. */
    private SortedMap<String, String> all(Kind kind, String prefix) {
        try (EtcdConnection etcd = ETCDS.get(kind).connect()) {
            SortedMap<String, String> found = new TreeMap<>();
            etcd.all(prefix).forEach(entry -> found.put(entry.key(), entry.value()));
            return found;
        }
    }

    private Run lbmanager(Kind kind, String... args) {
        return tool("LbManager", kind, args)
                .args("--endpoint-url", moto.url().toString(), "--config-path", "/lbManager/" + kind)
                .start();
    }

    @ParameterizedTest
    @EnumSource
    void lbmanagerAnnouncesAndRegisters(Kind kind) {
        try (Run announced = lbmanager(kind, "announce", "elb/us-east-1/" + web + "/multiple/" + id)) {
            announced.says("announced");
            Run once = lbmanager(kind, "--once");
            assertThat(once.exit()).as("%s", once).isZero();
            assertThat(moto.members(web)).containsExactly(id);

            assertThat(announced.signal("TERM").exit()).as("%s", announced).isZero();
        }
        assertThat(all(kind, "/lbManager/" + kind + "/")).isEmpty();
        Run once = lbmanager(kind, "--once");
        assertThat(once.exit()).as("%s", once).isZero();
        assertThat(moto.members(web)).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void clustercronTakesItsSlotOnce(Kind kind) {
        moto.elb.registerInstancesWithLoadBalancer(r -> r.loadBalancerName(web).instances(i -> i.instanceId(id)));
        InProcess tool = tool("ClusterCron", kind, "--endpoint-url", moto.url().toString(), "--instance-id", id)
                .args("--slot", "24h", "--job", "on-" + kind, "elb", web, "true");

        Run first = tool.run();
        Run second = tool.run();

        assertThat(first.exit()).as("%s", first).isZero();
        assertThat(second.exit()).as("%s", second).isEqualTo(1);
        assertThat(all(kind, "/clustercron/on-" + kind + "/")).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource
    void etcdPresencePublishesAndWithdraws(Kind kind) {
        assumeTrue(DockerServer.whyNot() == null, DockerServer.whyNot());
        String name = "kinds-" + kind;
        DockerServer docker = DockerServer.shared();
        docker.runContainer(name, "-p", "80");
        try (Run run = tool("EtcdPresence", kind, "--container", name)
                .env("DOCKER_HOST", docker.host())
                .start()) {
            run.says("published");
            assertThat(all(kind, "/containers/" + name + "/")).hasSize(2);

            assertThat(run.signal("TERM").exit()).as("%s", run).isZero();

            assertThat(all(kind, "/containers/" + name + "/")).isEmpty();
        } finally {
            docker.docker("rm", "-f", name);
        }
    }

    @Test
    void etcdAwsClusterJoinsWithoutAJsonGateway() {
        Map<String, String> closed = Map.of("ETCD_ENABLE_GRPC_GATEWAY", "false");
        try (EtcdLab lab = EtcdLab.of(1)) {
            Node founder = lab.nodes().get(0);
            founder.begin().exit();
            founder.startEtcd(Way.ENVIRONMENT_FILE, closed);
            lab.awaitMembers(List.of(founder));
            Node joiner = lab.scale(2).get(0);

            Run join = joiner.begin();
            assertThat(join.exit()).as("%s", join).isZero();
            joiner.startEtcd(Way.ENVIRONMENT_FILE, closed);

            lab.awaitMembers(lab.nodes());
        }
    }

    @Test
    void etcdAwsClusterJoinsAsACertificatesUser() {
        try (EtcdLab lab = EtcdLab.withTls(1)) {
            Node founder = lab.nodes().get(0);
            founder.start();
            lab.awaitMembers(List.of(founder));
            for (String line : List.of(
                    "user add root:secret",
                    "user add etcd:unused",
                    "user grant-role root root",
                    "user grant-role etcd root",
                    "auth enable")) {
                etcdctl(lab, founder, line);
            }
            Node joiner = lab.scale(2).get(0);

            Run join = joiner.start();

            assertThat(join.exit()).as("%s", join).isZero();
            lab.awaitMembers(lab.nodes());
        }
    }

    private static void etcdctl(EtcdLab lab, Node node, String line) {
        List<String> command =
                new ArrayList<>(List.of(Servers.program("etcd-client", "etcdctl"), "--endpoints", node.clientUrl()));
        command.addAll(lab.tlsOptions());
        command.addAll(List.of(line.split(" ")));
        ToolRunner.Run run = ToolRunner.command(command.toArray(String[]::new))
                .env("ETCDCTL_API", "3")
                .run();
        assertThat(run.exit()).as("%s", run).isZero();
    }
}
