package io.github.rollcall.lbmanager;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.harness.Cordons;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.harness.ToolCommand;
import io.github.rollcall.harness.ToolRun;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.HostedZone;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.membership.ConfigPath;
import io.github.rollcall.script.internal.Keys;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs lbmanager's commands while an instance is cordoned. */
class CordonCommandsTest {
    private static final String CORDON = "cordoned by operator since 2026-01-01T00:00:00Z: bad disk";

    @AutoClose
    private final StrictAws aws = StrictAws.inRealTime().withoutLimits();

    @AutoClose
    private final EtcdServer etcd = EtcdServer.start();

    private final Balancer api = aws.targetGroup("api").with("i-2").healthyAfter(Duration.ZERO);

    @BeforeEach
    void cordonAnInstanceThatHasAKey() {
        aws.instance("i-1").addresses("10.0.0.1").cordon(Cordons.ofInstance(Placement.inGroup("api", "i-1", 8080)));
        etcd.put("/lbManager/alb/us-east-1/api/multiple/i-1", "");
        etcd.put("/lbManager/alb/us-east-1/api/multiple/i-2", "");
    }

    private ToolCommand lbmanager(String... args) {
        return InProcess.script("LbManager")
                .aws(aws.url())
                .env("ETCDCTL_ENDPOINTS", etcd.url().toString())
                .args(args)
                .args("--aws-timeout=60s");
    }

    private ToolRun succeeded(String... args) {
        ToolRun run = lbmanager(args).run();
        assertThat(run.exit()).as("%s", run).isZero();
        return run;
    }

    @Test
    void theCommandsShowTheCordonAndFindNoDifference() {
        assertThat(succeeded("plan").out()).isEqualTo("alb/us-east-1/api: cordon i-1:8080: " + CORDON + "\n");
        assertThat(succeeded("plan", "--json").out()).containsIgnoringWhitespaces("\"cordoned\": [\"i-1:8080\"]");
        assertThat(succeeded("status").out()).containsPattern("i-1:8080 +yes +no +" + CORDON);
        assertThat(succeeded("status", "--json").out())
                .contains("\"cordon\": \"" + CORDON)
                .doesNotContain("refused");
        assertThat(succeeded("--once").err()).contains(CORDON);
        assertThat(api.registered()).containsExactly(new Member("i-2", 8080));
        assertThat(etcd.all("/rollcall/lbmanager/lbManager/managed/").values())
                .containsExactly("{\"owned\":[],\"new\":{},\"cordoned\":[\"i-1:8080\"]}");
        try (EtcdConnection connection = etcd.connect()) {
            Keys keys = new Keys(connection, ConfigPath.of("/lbManager"));
            assertThat(keys.differences(aws.clients("script", 0))).isEmpty();
            aws.instance("i-1").deleteCordons();
            assertThat(keys.differences(aws.clients("script", 0))).hasSize(1);
        }
    }

    @Test
    void theDaemonShowsTheCordonWithoutAProblem() {
        String http = "127.0.0.1:" + Ports.next();
        try (ToolRun daemon = lbmanager("--http", http).start()) {
            daemon.awaitSaid(CORDON, 1);
            assertThat(succeeded("status", "--from", "http://" + http).out())
                    .containsPattern("i-1:8080 +yes +no +" + CORDON);
            assertThat(get(http + "/metrics")).containsPattern("rollcall_lb_desired_members\\{.*} 1(\\.0)?\n");
            assertThat(get(http + "/")).contains(CORDON, "1 cordoned");
            assertThat(get(http + "/status.json")).doesNotContainIgnoringCase("\"warning\"");
        }
    }

    private static String get(String address) {
        try (InputStream body = URI.create("http://" + address).toURL().openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void thePlanNamesAnAddressThatLeavesItsDomainName() {
        HostedZone zone = aws.zone("Z1");
        etcd.put("/lbManager/route53/us-east-1/Z1/www.example.com/multiple/10.0.0.2", "");
        etcd.put("/lbManager/route53/us-east-1/Z1/www.example.com/multiple/10.0.0.3", "");
        succeeded("--once");
        aws.instance("i-3").addresses("10.0.0.3").cordon(Cordons.ofInstance());

        assertThat(lbmanager("plan").run().out()).contains("www.example.com: deregister 10.0.0.3\n");
        succeeded("--once");
        assertThat(zone.listed("www.example.com")).containsExactly("10.0.0.2");
        succeeded("plan");
    }

    @Test
    void aDenialFailsNoCommand() {
        aws.deny("DescribeInstances");
        assertThat(lbmanager("--check").run().out()).containsPattern("cordons .*cordons are ignored");
        assertThat(succeeded("--once").err()).containsOnlyOnce("cordons are ignored");
        assertThat(api.registered()).hasSize(2);
    }
}
