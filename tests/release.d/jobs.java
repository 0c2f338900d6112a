///usr/bin/env true; exec jbang "$0" "$@"
//DESCRIPTION Unpacks the bundles in a folder, and runs each tool's main job against moto and etcd on loopback.
//JAVA 25+
//COMPILE_OPTIONS -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC
//RUNTIME_OPTIONS -Djava.util.logging.config.file=/dev/null
//DEPS io.github.rollcall:rollcall-parent:0.22.0@pom
//DEPS io.github.rollcall:rollcall:0.22.0
//DEPS software.amazon.awssdk:autoscaling
//DEPS software.amazon.awssdk:elasticloadbalancing
//DEPS software.amazon.awssdk:elasticloadbalancingv2
//DEPS software.amazon.awssdk:ec2
//DEPS software.amazon.awssdk:route53
//DEPS software.amazon.awssdk:s3
//DEPS software.amazon.awssdk:url-connection-client
//DEPS io.etcd:jetcd-core
//DEPS io.prometheus:prometheus-metrics-core
//DEPS io.prometheus:prometheus-metrics-exposition-textformats
//DEPS org.wiremock:wiremock:3.13.3
//DEPS org.awaitility:awaitility:4.4.1
//SOURCES ../src/main/java/io/github/rollcall/harness/*.java

import io.github.rollcall.harness.Bundles;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.TlsFront;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.install.internal.TrainingPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.services.s3.S3Client;

/**
 * The step {@code jobs} of {@code .github/release}. It prints one line for each part, and exits with 1 if any part failed. No part
 * is ever skipped, so a missing bundle or server is a failure.
 */
@NullMarked
class BundleJobs {
    private static final List<String> TOOLS =
            List.of("clustercron", "elb-presence", "etcd-aws-cluster", "etcd-presence", "lbmanager", "rollcall");

    private final Moto moto = Moto.shared();
    private final TlsFront aws = TlsFront.before(moto.url());
    private final EtcdServer etcd = EtcdServer.startWithTls();
    private final S3Client s3 = moto.client(S3Client.builder().forcePathStyle(true));
    private final String id = moto.instance().instanceId();
    private final Path folder;
    private int failures;

    /** etcd-presence has no job here, because it needs Docker. {@code ToolsOverHttpsTest} runs it from its bundle. */
    private final Map<String, Consumer<ToolRunner>> jobs = Map.of(
            "clustercron", this::runOncePerSlot,
            "elb-presence", this::registerAndDeregister,
            "etcd-aws-cluster", this::createClusterAndBackUp,
            "lbmanager", this::followKey,
            "rollcall", this::showStatus);

    BundleJobs(Path folder) {
        this.folder = folder;
    }

    public static void main(String... args) throws IOException {
        Path folder = Files.createTempDirectory("rollcall-unpacked");
        int exit = 1;
        try {
            exit = new BundleJobs(folder).tryAll(Path.of(args[0])) ? 0 : 1;
        } catch (RuntimeException e) {
            System.out.println("FAILED: cannot start the servers: " + e);
        } finally {
            Servers.delete(folder);
        }
        // The servers stop with this JVM, but their threads would keep it running.
        System.exit(exit);
    }

    private boolean tryAll(Path bundles) {
        for (String name : TOOLS) {
            Path root = Bundles.root(name, folder);
            ToolRunner tool = Bundles.command(name, root);
            if (passes(name + " is unpacked", () -> Bundles.unpack(name, bundles, folder))) {
                passes(name + " uses its class archives", () -> useArchives(name, root, tool));
                if (jobs.containsKey(name)) {
                    passes(name + " does its job", () -> jobs.get(name).accept(tool));
                }
            }
            Servers.delete(root);
        }
        etcd.close();
        return failures == 0;
    }

    private boolean passes(String part, Runnable check) {
        try {
            check.run();
            System.out.println("ok: " + part);
            return true;
        } catch (RuntimeException | AssertionError e) {
            System.out.println("FAILED: " + part + "\n" + String.valueOf(e).indent(4));
            failures++;
            return false;
        }
    }

    /** With {@code -Xshare:on}, the JVM does not start if it cannot use an archive. Otherwise it only starts more slowly. */
    private static void useArchives(String name, Path root, ToolRunner tool) {
        Path layer = root.resolve("lib/layer");
        require(TrainingPlan.of(name).seldom().isEmpty() || Files.exists(layer), layer + " is missing");
        succeeds(tool.env("ROLLCALL_JAVA_OPTIONS", "-Xshare:on").args("--version"));
    }

    private void runOncePerSlot(ToolRunner tool) {
        String web = moto.classic();
        moto.elb.registerInstancesWithLoadBalancer(r -> r.loadBalancerName(web).instances(i -> i.instanceId(id)));
        for (ToolRunner store : List.of(withEtcd(tool), tool.args("--store", "s3://" + newBucket()))) {
            Run run = succeeds(aws.serving(store)
                    .args("--instance-id", id, "--slot", "1d", "--job", "report", "-o", "elb", web, "echo", "done"));
            require(run.out().equals("done\n"), "the command did not run: " + run);
            Run listing = succeeds(aws.serving(store).args("jobs"));
            require(listing.out().contains("report"), "the run was not recorded: " + listing);
        }
    }

    private void registerAndDeregister(ToolRunner tool) {
        String web = moto.classic();
        try (Run run = startDaemon(tool.args("--elb", web, "--instance-id", id))) {
            awaitMember(web, run);
            stop(run);
            require(moto.members(web).isEmpty(), "the instance is still registered: " + run);
        }
    }

    private void followKey(ToolRunner tool) {
        String web = moto.classic();
        try (Run run = startDaemon(withEtcd(tool))) {
            etcd.put("/lbManager/elb/" + Moto.REGION + "/" + web + "/multiple/" + id, "");
            awaitMember(web, run);
            stop(run);
        }
    }

    /** The empty store is a problem, so the exit code is 2. */
    private void showStatus(ToolRunner tool) {
        String web = moto.classic();
        moto.elb.registerInstancesWithLoadBalancer(r -> r.loadBalancerName(web).instances(i -> i.instanceId(id)));
        Run run = aws.serving(withEtcd(tool.args("status", web, "--store", "s3://" + newBucket()))).run();
        require(run.exit() == 2 && run.out().contains("1 of 1 member in service"), "the status is wrong: " + run);
        require(!run.out().contains("not read"), "a subject was not read: " + run);
    }

    private void createClusterAndBackUp(ToolRunner tool) {
        try (EtcdLab lab = EtcdLab.of(1)) {
            EtcdLab.Node node = lab.nodes().get(0);
            succeeds(node.own(tool).args("--output", node.parameters.toString()));
            node.startEtcd(EtcdLab.Way.ENVIRONMENT_FILE, Map.of("ETCD_UNSUPPORTED_ARCH", "arm64"));
            lab.awaitMembers(lab.nodes());
        }
        String bucket = newBucket();
        succeeds(aws.serving(withEtcd(tool))
                .args("--backup", "--backup-url", "s3://" + bucket, "--backup-temp-dir", folder.toString()));
        require(!s3.listObjectsV2(r -> r.bucket(bucket)).contents().isEmpty(), "the bucket has no backup");
    }

    /** The status page needs a module of the runtime that the job itself does not need. */
    private Run startDaemon(ToolRunner tool) {
        return aws.serving(tool).args("--http", Ports.hostAndPort()).start().says("ready");
    }

    private void awaitMember(String balancer, Run run) {
        Awaitility.await("the registration").until(() -> {
            require(run.isAlive(), "the tool has exited: " + run);
            return moto.members(balancer).equals(List.of(id));
        });
    }

    private static void stop(Run run) {
        require(run.signal("TERM").exit() == 0, "the stop failed: " + run);
    }

    private ToolRunner withEtcd(ToolRunner tool) {
        return tool.args("--endpoints", etcd.url().toString()).args(etcd.tlsOptions());
    }

    private String newBucket() {
        String name = Moto.name("bundles");
        s3.createBucket(r -> r.bucket(name));
        return name;
    }

    private static Run succeeds(ToolRunner command) {
        Run run = command.run();
        require(run.exit() == 0, run.toString());
        return run;
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new AssertionError(problem);
        }
    }
}
