package io.github.rollcall.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.aws.AwsOptions;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.IamPolicy;
import io.github.rollcall.harness.IamProxy;
import io.github.rollcall.harness.IamRequest;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.script.Rollcall;
import io.github.rollcall.tool.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;
import software.amazon.awssdk.services.s3.S3Client;

/** Runs the tools with the policies of {@code examples/iam} enforced. Each policy is enough, and each of its actions is needed. */
@Order(3)
class IamPolicyTest {
    private final Moto moto = Moto.shared();
    private final IamProxy iam = IamProxy.before(moto.url());

    @AfterEach
    void stop() {
        iam.close();
    }

    @Test
    void noPolicyAllowsAWriteOnEveryResource() throws IOException {
        try (Stream<Path> files = Files.list(ToolRunner.root().resolve("examples/iam"))) {
            for (Path file : files.toList()) {
                IamPolicy policy = IamPolicy.of(file.getFileName().toString().replace(".json", ""));
                assertThat(policy.actions())
                        .as("%s", file)
                        .filteredOn(action -> !action.matches("\\w+:(Describe|List|Get).*"))
                        .noneMatch(action -> policy.allows(action, "*", Map.of()));
            }
        }
    }

    @Test
    void thePolicyForRoute53CoversOnlyAddressesInOneZone() {
        IamPolicy policy = IamPolicy.of("lbmanager-route53").with("ZONE_ID", "Z1");
        BiPredicate<String, List<String>> allows = (zone, types) -> policy.allows(
                "route53:ChangeResourceRecordSets",
                "arn:aws:route53:::hostedzone/" + zone,
                Map.of("route53:ChangeResourceRecordSetsRecordTypes", types));

        assertThat(allows.test("Z1", List.of("A", "AAAA"))).isTrue();
        assertThat(allows.test("Z1", List.of("A", "MX"))).isFalse();
        assertThat(allows.test("Z2", List.of("A"))).isFalse();
    }

    @Test
    void elbPresenceWorksWithExactlyItsActions() {
        IamPolicy policy = IamPolicy.of("elb-presence");
        Run run = registerAndDeregister(policy);
        assertThat(run.exit()).as("%s", run).isZero();

        // A denied run can last for the whole --wait, so these runs are concurrent.
        Map<String, CompletableFuture<Run>> runs = new TreeMap<>();
        for (String action : requiredActions(policy)) {
            runs.put(
                    action,
                    CompletableFuture.supplyAsync(
                            () -> registerAndDeregister(policy.without(action)), task -> new Thread(task).start()));
        }
        runs.forEach((action, denied) -> assertDenied(action, denied.join()));
    }

    @Test
    void clusterCronWorksWithExactlyItsActions() {
        String web = moto.classic();
        String api = moto.targetGroup(TargetTypeEnum.INSTANCE);
        InProcess tool =
                tool("ClusterCron").args("--instance-id", moto.instance().instanceId());

        // Nothing is registered, so a permitted election ends with "not the master".
        assertExact(IamPolicy.of("clustercron"), 1, () -> {
            Run classic = tool.args("elb", web).run();
            return classic.exit() == 1 ? tool.args("alb", api).run() : classic;
        });
    }

    @Test
    void lbmanagerWorksOnClassicLoadBalancersWithExactlyItsActions() {
        String web = moto.classic();
        String key = "elb/" + Moto.REGION + "/" + web + "/multiple/"
                + moto.instance().instanceId();

        assertExact(IamPolicy.of("lbmanager-elb").with("LOAD_BALANCER", web), 0, () -> manage(key));
    }

    @Test
    void lbmanagerWorksOnTargetGroupsWithExactlyItsActions() {
        String api = moto.targetGroup(TargetTypeEnum.INSTANCE);
        String key = "alb/" + Moto.REGION + "/" + api + "/multiple/"
                + moto.instance().instanceId();

        assertExact(IamPolicy.of("lbmanager-alb").with("TARGET_GROUP", api), 0, () -> manage(key));
    }

    @Test
    void lbmanagerWorksOnHostedZonesWithExactlyItsActions() {
        String zone = moto.zone("example.com");
        String key = "route53/" + Moto.REGION + "/" + zone + "/www.example.com/multiple/10.0.0.1";

        assertExact(IamPolicy.of("lbmanager-route53").with("ZONE_ID", zone), 0, () -> manage(key));
    }

    @Test
    void etcdAwsClusterWorksWithExactlyItsActions() {
        String group = Moto.name("etcd");
        // The instance has a loopback address, at which nothing else can respond.
        moto.loopbackGroup(group, 251, 1);
        InProcess tool = tool("EtcdAwsCluster")
                .args("--instance-id", moto.group(group).get(0), "--data-dir", "/nonexistent/etcd")
                .args("--startup-patience", "0s", "--peer-timeout", "200ms", "--client-port", "2", "--peer-port", "3");

        assertExact(IamPolicy.of("etcd-aws-cluster"), 0, tool::run);
    }

    @Test
    void theCommandsThatOnlyLookWorkWithExactlyTheReadOnlyActions() {
        // A search of the shared server would read the load balancers of all other tests.
        try (Moto own = Moto.start();
                IamProxy proxy = IamProxy.before(own.url())) {
            assertReadOnly(own, proxy);
        }
    }

    private static void assertReadOnly(Moto moto, IamProxy iam) {
        String web = moto.classic();
        String api = moto.targetGroup(TargetTypeEnum.INSTANCE);
        String zone = moto.zone("example.com");
        String id = moto.instance().instanceId();
        String group = Moto.name("web");
        moto.loopbackGroup(group, 250, 1);
        String bucket = Moto.name("jobs");
        moto.client(S3Client.builder().forcePathStyle(true)).createBucket(request -> request.bucket(bucket));
        InProcess cron =
                InProcess.script("ClusterCron").aws(iam.url()).env("CLUSTERCRON_STORE", "s3://" + bucket + "/cron");
        String[] job = {
            "--aws-timeout=60s", "--instance-id", moto.group(group).get(0), "--job=backup", "asg", group, "true"
        };
        assertThat(cron.args(job).run().exit()).isZero();
        IamPolicy policy = IamPolicy.of("read-only")
                .with("ZONE_ID", zone)
                .with("BUCKET", bucket)
                .with("PREFIX", "cron");
        assertThat(policy.actions()).allMatch(action -> action.matches("\\w+:(Describe|List|Get).*"));

        try (EtcdServer etcd = EtcdServer.start()) {
            etcd.put("/lbManager/elb/" + Moto.REGION + "/" + web + "/multiple/" + id, "");
            etcd.put("/lbManager/alb/" + Moto.REGION + "/" + api + "/multiple/" + id, "");
            etcd.put("/lbManager/route53/" + Moto.REGION + "/" + zone + "/www.example.com/multiple/10.0.0.1", "");
            InProcess manager = InProcess.script("LbManager")
                    .aws(iam.url())
                    .env("ETCDCTL_ENDPOINTS", etcd.url().toString());
            iam.enforce(policy);
            int before = iam.requests().size();

            for (InProcess command : List.of(
                    cron.args("jobs"),
                    cron.args("history", "backup"),
                    manager.args("plan"),
                    manager.args("status"),
                    InProcess.of(Look::new).aws(iam.url()).args(id, "elb/" + web, "tg/" + api, "asg/" + group))) {
                Run run = command.args("--aws-timeout=60s").run();
                // lbmanager exits with 2 if a load balancer differs from its keys.
                assertThat(run.exit()).as("%s", run).isIn(0, 2);
            }

            // Elastic Load Balancing calls the missing action on the caller's behalf.
            assertThat(iam.requests().stream()
                            .skip(before)
                            .map(IamRequest::action)
                            .distinct())
                    .containsExactlyInAnyOrderElementsOf(
                            policy.without("ec2:DescribeClassicLinkInstances").actions());
        }
    }

    /** Calls the methods of a script that only read. */
    @Command(name = "look")
    static final class Look extends Tool {
        @Mixin
        AwsOptions aws;

        @Parameters
        List<String> words;

        @Override
        public Integer call() {
            Rollcall rc = Rollcall.of(aws);
            System.out.println(rc.balancers() + " " + rc.registrations(words.get(0)));
            words.stream().skip(1).map(rc::instances).forEach(System.out::println);
            return 0;
        }
    }

    /** Runs elb-presence for a new instance and new load balancers. Returns the first run that fails, or else the last run. */
    private Run registerAndDeregister(IamPolicy policy) {
        String web = moto.classic();
        String api = moto.targetGroup(TargetTypeEnum.INSTANCE);
        try (IamProxy own = IamProxy.before(moto.url())) {
            own.enforce(policy.with("LOAD_BALANCER", web).with("TARGET_GROUP", api));
            InProcess tool = InProcess.script("ElbPresence")
                    .aws(own.url())
                    .args("--elb", web, "--target-group", api, "--stop-timeout", "100ms")
                    .args("--instance-id", moto.instance().instanceId());
            Run register = tool.args("--register-only", "--wait", "12s").run();
            return register.exit() == 0 ? tool.args("--deregister-only").run() : register;
        }
    }

    /** Reads the health, registers a member and deregisters it. Returns the first run that fails, or else the last run. */
    private Run manage(String key) {
        try (EtcdServer etcd = EtcdServer.start()) {
            InProcess tool =
                    tool("LbManager").env("ETCDCTL_ENDPOINTS", etcd.url().toString());
            etcd.put("/lbManager/" + key, "");
            Run run = tool.args("status").run();
            if (run.exit() == 0) {
                run = tool.args("--once").run();
            }
            if (run.exit() == 0) {
                run = tool.args("purge").run();
            }
            return run.exit() == 0 ? tool.args("--once").run() : run;
        }
    }

    private void assertExact(IamPolicy policy, int exit, Supplier<Run> work) {
        iam.enforce(policy);
        Run run = work.get();
        assertThat(run.exit()).as("%s", run).isEqualTo(exit);
        for (String action : requiredActions(policy)) {
            iam.enforce(policy.without(action));
            assertDenied(action, work.get());
        }
    }

    private static void assertDenied(String action, Run run) {
        assertThat(run.exit()).as("without %s: %s", action, run).isIn(75, 77);
    }

    /** Elastic Load Balancing calls EC2 on the caller's behalf, which moto does not do. Only announce waits for Route 53. */
    private static List<String> requiredActions(IamPolicy policy) {
        boolean usesElb = policy.actions().stream().anyMatch(action -> action.startsWith("elasticloadbalancing:"));
        return policy.actions().stream()
                .filter(action -> !policy.isOptional(action) && !action.equals("route53:GetChange"))
                .filter(action -> !usesElb || action.startsWith("elasticloadbalancing:"))
                .toList();
    }

    private InProcess tool(String script) {
        return InProcess.script(script).aws(iam.url());
    }
}
