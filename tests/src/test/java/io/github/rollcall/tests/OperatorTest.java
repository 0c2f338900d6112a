package io.github.rollcall.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.ClassicLoadBalancer;
import io.github.rollcall.loadbalancer.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetDescription;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;

/** The scripts of {@code examples/operator}: the {@code .jsh}, which only JBang can run, as an operator runs it. */
@Tag("scripting")
class OperatorTest {
    private static final Path SCRIPTS = ToolRunner.root().resolve("examples/operator");

    /** Of its own: what looks through all load balancers would have those of all tests to look through. */
    private static Moto moto;

    @TempDir
    private Path folder;

    @BeforeAll
    static void start() {
        moto = Moto.start();
    }

    @AfterAll
    static void end() {
        moto.close();
    }

    private InProcess script(String name, String... args) {
        return InProcess.script(SCRIPTS.resolve(name))
                .aws(moto.url())
                .env("XDG_STATE_HOME", folder.toString())
                .args(args);
    }

    private void register(String web, List<String> ids) {
        new ClassicLoadBalancer(moto.elb, web).register(members(ids));
    }

    private void registerTargets(String api, List<String> ids) {
        moto.elbv2.registerTargets(r -> r.targetGroupArn(moto.arn(api))
                .targets(ids.stream()
                        .map(id -> TargetDescription.builder().id(id).build())
                        .toList()));
    }

    private static List<Member> members(List<String> ids) {
        return ids.stream().map(id -> new Member(id, null)).toList();
    }

    private List<String> instances(int n) {
        return Stream.generate(() -> moto.instance().instanceId())
                .limit(n)
                .sorted()
                .toList();
    }

    @Test
    void whoIsMasterNamesTheFirstInServiceOfEachLoadBalancer() {
        List<String> ids = instances(3);
        String web = moto.classic();
        String empty = moto.classic();
        register(web, ids);
        moto.ec2.stopInstances(r -> r.instanceIds(ids.get(0)));

        ToolRunner.Run run = ToolRunner.tool(
                        SCRIPTS.resolve("who-is-master.jsh").toString())
                .aws(moto.url())
                .args(web, empty, "missing")
                .run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.out().lines())
                .hasSize(4)
                .anyMatch(line -> line.matches("elb/" + web + " +" + ids.get(1) + " +the first in alphabetic order"))
                .anyMatch(line -> line.matches("elb/" + empty + " +- +no master: 0 members in service"))
                .anyMatch(line -> line.matches("elb/missing +\\? +not found: .*"));
    }

    @Test
    void whoIsMasterFailsWithoutARegion() {
        ToolRunner.Run run = ToolRunner.tool(
                        SCRIPTS.resolve("who-is-master.jsh").toString())
                .aws(moto.url())
                .env("AWS_REGION", null)
                .env("AWS_DEFAULT_REGION", null)
                .env("AWS_EC2_METADATA_DISABLED", "true")
                .args("web")
                .run();

        assertThat(run.exit()).as("%s", run).isEqualTo(78);
        assertThat(run.err()).contains("who-is-master: ", "region");
        assertThat(run.out()).isEmpty();
    }

    @Test
    void drainNodeTakesAnInstanceOutOfEverythingAndLeavesTheOthers() {
        List<String> ids = instances(2);
        String web = moto.classic();
        String api = moto.targetGroup(TargetTypeEnum.INSTANCE);
        register(web, ids);
        registerTargets(api, ids);

        Run run = script("drain-node.java", "--aws-timeout", "30s", ids.get(0)).run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(moto.members(web)).containsExactly(ids.get(1));
        assertThat(moto.targets(api)).containsExactly(ids.get(1) + ":8080");
        assertThat(run.err())
                .contains("elb/" + web + ": deregistered", "elb/" + web + ": drained")
                .contains("tg/" + api + ": drained member=" + ids.get(0) + ":8080");
        Run again = script("drain-node.java", ids.get(0)).run();
        assertThat(again.exit()).as("%s", again).isEqualTo(78);
        assertThat(again.err()).contains(ids.get(0) + " is in no load balancer");
    }

    @Test
    void drainNodeDoesNotGuessWhichVpcsAddressIsMeant() {
        String vpc = moto.ec2.createVpc(r -> r.cidrBlock("10.1.0.0/16")).vpc().vpcId();
        moto.elbv2.createTargetGroup(
                r -> r.name("other").protocol("HTTP").port(8080).vpcId(vpc).targetType(TargetTypeEnum.IP));
        String api = moto.targetGroup(TargetTypeEnum.IP);
        registerTargets(api, List.of("10.1.0.5"));
        registerTargets("other", List.of("10.1.0.5", "fd00::5"));

        Run run = script("drain-node.java", "10.1.0.5").run();

        assertThat(run.exit()).as("%s", run).isEqualTo(64);
        assertThat(run.err()).contains("several VPCs", "name the VPC");
        assertThat(moto.targets(api)).hasSize(1);
        assertThat(moto.targets("other")).hasSize(2);
        Run inOne = script("drain-node.java", "--vpc", vpc, "FD00:0::5").run();
        assertThat(inOne.exit()).as("%s", inOne).isZero();
        assertThat(moto.targets("other")).containsExactly("10.1.0.5:8080");
    }

    @Test
    void rollTargetGroupHasOneOutAtATimeWhileTheCommandRuns() throws Exception {
        List<String> ids = instances(3);
        String api = moto.targetGroup(TargetTypeEnum.INSTANCE);
        registerTargets(api, ids);
        Path seen = folder.resolve("seen");
        String look = "echo {} >> " + seen;

        Run run = script("roll-target-group.java", api, "sh", "-c", look).run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(Files.readAllLines(seen)).containsExactlyInAnyOrderElementsOf(ids);
        assertThat(moto.targets(api)).hasSize(3);
        assertThat(run.err()
                        .lines()
                        .filter(line -> line.matches("tg/.*: (drained|in service) .*"))
                        .map(line -> line.replaceAll("member=.*", "")))
                .containsExactly(
                        "tg/" + api + ": drained ",
                        "tg/" + api + ": in service ",
                        "tg/" + api + ": drained ",
                        "tg/" + api + ": in service ",
                        "tg/" + api + ": drained ",
                        "tg/" + api + ": in service ");
    }

    @Test
    void rollTargetGroupStopsAtTheFirstFailureWhichStaysOut() {
        List<String> ids = instances(2);
        String api = moto.targetGroup(TargetTypeEnum.INSTANCE);
        registerTargets(api, ids);

        Run run = script("roll-target-group.java", api, "false", "{}").run();

        assertThat(run.exit()).as("%s", run).isEqualTo(75);
        assertThat(moto.targets(api)).hasSize(1);
        assertThat(run.err()).contains("false exited with 1").contains("tg/" + api + ": warning: stays out");
    }

    @Test
    void rollTargetGroupRegistersAgainWhatIsNotDrainedInTime() {
        try (StrictAws aws = StrictAws.inRealTime().withoutLimits()) {
            Balancer api =
                    aws.ipTargetGroup("api").with("10.0.0.1", "10.0.0.2").deregistrationDelay(Duration.ofHours(1));

            Run run = script("roll-target-group.java", "--timeout", "1s", "api", "touch", folder.resolve("ran") + "")
                    .aws(aws.url())
                    .run();

            assertThat(run.exit()).as("%s", run).isEqualTo(75);
            assertThat(run.err())
                    .contains("is not drained in time (draining")
                    .containsSubsequence(": registered member=10.0.0.1", "is not in service in time");
            assertThat(aws.calls("RegisterTargets")).isNotEmpty();
            assertThat(api.state("10.0.0.2")).isEqualTo(Balancer.State.HEALTHY);
        }
        assertThat(folder.resolve("ran")).doesNotExist();
    }

    @Test
    void everyScriptCanAssumeTheRoleOfAProfile() throws IOException {
        List<Path> scripts = new ArrayList<>();
        for (Path folder : List.of(
                SCRIPTS, SCRIPTS.resolveSibling("library"), ToolRunner.root().resolve("scripts"))) {
            try (Stream<Path> files = Files.list(folder)) {
                files.forEach(scripts::add);
            }
        }

        for (Path script : scripts) {
            String text = Files.readString(script);
            assertThat(text.contains("//DEPS software.amazon.awssdk:sts\n"))
                    .as("%s has the SDK's module for roles if it has a client", script)
                    .isEqualTo(text.contains("//DEPS software.amazon.awssdk:url-connection-client\n"));
        }
    }

    @Test
    void etcdHostsPrintsAnAddressForEachMember() {
        try (EtcdServer etcd = EtcdServer.start()) {
            Run run = script("etcd-hosts.java")
                    .env("ETCDCTL_ENDPOINTS", etcd.url().toString())
                    .run();

            assertThat(run.exit()).as("%s", run).isZero();
            assertThat(run.out()).isEqualTo("127.0.0.1\n");
        }
    }

    @Test
    void aHostListThatCannotBeHadIsNoEmptyOne() {
        Run run = script("etcd-hosts.java")
                .env("ETCDCTL_ENDPOINTS", "http://127.0.0.1:9")
                .run();

        assertThat(run.exit()).as("%s", run).isEqualTo(69);
        assertThat(run.out()).isEmpty();
        assertThat(run.err())
                .contains("etcd-hosts: error: etcd at http://127.0.0.1:9 cannot be reached")
                .containsOnlyOnce("; retrying")
                .hasLineCount(2);
    }
}
