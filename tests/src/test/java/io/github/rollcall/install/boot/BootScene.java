package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.install.Publisher;
import io.github.rollcall.install.UnitFile;
import io.github.rollcall.tests.Packed;
import java.io.IOException;
import java.net.URI;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A network for guests with AWS, an apt mirror and a publication. Tests are skipped if this machine cannot boot a guest. */
abstract class BootScene {
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();

    @TempDir
    Path folder;

    Moto moto;
    AwsProxy aws;
    Vpc vpc;
    Path site;
    FaultyServer web;
    FaultyServer mirror;
    /** The address at which guests reach the publication. */
    URI url;

    @BeforeEach
    void createTheNetwork() throws IOException {
        Guest.whyNot().ifPresent(reason -> abort(reason));
        moto = account();
        aws = closedAfterwards(AwsProxy.before(moto));
        vpc = closedAfterwards(new Vpc());
        site = folder.resolve("site");
        web = closedAfterwards(new FaultyServer(site));
        mirror = closedAfterwards(new FaultyServer(Guest.MIRROR));
        url = vpc.expose(web.url());
    }

    /** Returns the AWS account. A scene that needs fixed names starts its own. */
    Moto account() {
        return Moto.shared();
    }

    @AfterEach
    void closeEverything() throws Exception {
        while (!resources.isEmpty()) {
            resources.pop().close();
        }
    }

    <T extends AutoCloseable> T closedAfterwards(T resource) {
        resources.push(resource);
        return resource;
    }

    /** Publishes the checkout with the real bundles of these tools, which all tests share. */
    void publish(String... tools) throws IOException, InterruptedException {
        Path bundles = Files.createDirectories(site.resolve("bundles"));
        for (String tool : tools) {
            for (String ending : List.of(".tar.gz", ".tar.gz.sha256")) {
                Path bundle = Packed.bundle(tool, ending);
                Files.createSymbolicLink(bundles.resolve(bundle.getFileName()), bundle);
            }
        }
        new Publisher(ToolRunner.root(), Servers.repository(), (missing, to) -> {}).publish(site, url.toString());
    }

    /** Gives a guest this machine's JDK, JBang's jars in {@code /opt/jbang}, and a mirror of Maven Central. */
    void provideJdkAndJbang(Guest guest) throws IOException {
        guest.bind(Path.of(System.getProperty("java.home")).toRealPath(), "/usr/lib/jvm/jdk")
                .bind(ToolRunner.jbangsOwnJars(), "/opt/jbang")
                .link("/usr/bin/java", "/usr/lib/jvm/jdk/bin/java")
                .link("/usr/bin/javac", "/usr/lib/jvm/jdk/bin/javac")
                .write(
                        "/root/.m2/settings.xml",
                        "<settings><mirrors><mirror><id>central</id><mirrorOf>central</mirrorOf><url>" + url
                                + "/central</url></mirror></mirrors></settings>");
        try (DirectoryStream<Path> configurations = Files.newDirectoryStream(Path.of("/etc"), "java-*")) {
            configurations.forEach(configuration -> guest.bind(configuration, configuration.toString()));
        }
        Path central = Files.createDirectories(site).resolve("central");
        if (!Files.exists(central)) {
            Files.createSymbolicLink(central, Servers.repository());
        }
    }

    /** Gives a guest commands that start the tools from this build. The map has the script's name for each command. */
    void provideCommands(Guest guest, Map<String, String> tools) throws IOException {
        Path jars = Files.createTempDirectory(folder, "jars");
        for (Map.Entry<String, String> tool : tools.entrySet()) {
            Path own = Files.createDirectory(jars.resolve(tool.getKey()));
            for (Path jar : ToolRunner.classPath(tool.getValue())) {
                Files.copy(jar, own.resolve(Integer.toHexString(jar.hashCode()) + ".jar"));
            }
            guest.program(
                    "/usr/local/bin/" + tool.getKey(),
                    "#!/bin/sh\nexec /opt/jdk/bin/java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp '/opt/jars/"
                            + tool.getKey() + "/*' " + tool.getValue() + " \"$@\"\n");
        }
        assertThat(ToolRunner.command("chmod", "-R", "a+rX", jars.toString())
                        .run()
                        .exit())
                .isZero();
        guest.bind(jars, "/opt/jars").bind(ToolRunner.NEWEST_JDK, "/opt/jdk");
    }

    /** Writes the command {@code rollcall} from this build into a folder of this machine. It uses this endpoint for AWS. */
    static void provideRollcall(Path bin, URI endpoint) throws IOException {
        String tool =
                String.join("' '", ToolRunner.withoutJbang("RollcallCommand").words());
        Programs.write(
                Files.createDirectories(bin).resolve("rollcall"),
                "#!/bin/sh\nAWS_ENDPOINT_URL=" + endpoint + " exec '" + tool + "' \"$@\"\n");
    }

    /** Gives a guest the scripts that the shipped units call. */
    static void provideScripts(Guest guest) throws IOException {
        for (String tool : List.of("elb-presence", "etcd-presence", "lbmanager")) {
            for (Map.Entry<Path, String> script : UnitFile.scriptsOf(tool).entrySet()) {
                guest.program(script.getKey().toString(), script.getValue());
            }
        }
    }

    /** Gives a guest the shipped units and their scripts. */
    static void provideUnits(Guest guest) throws IOException {
        provideScripts(guest);
        try (DirectoryStream<Path> units =
                Files.newDirectoryStream(ToolRunner.root().resolve("examples/systemd"))) {
            for (Path unit : units) {
                guest.write("/etc/systemd/system/" + unit.getFileName(), Files.readString(unit));
            }
        }
    }

    /** Returns a published cloud-init file. */
    String userData(String name) throws IOException {
        return Files.readString(site.resolve("cloud-init").resolve(name));
    }

    /** Creates the guest of an instance that has a role. */
    Guest guest(String instanceId) throws IOException {
        return guest(instanceId, "192.0.2.10");
    }

    Guest guest(String instanceId, String address) throws IOException {
        return guest(metadata(instanceId, address), address);
    }

    Guest guest(MetadataServer metadata, String address) throws IOException {
        return closedAfterwards(
                new Guest(vpc, address, vpc.expose(mirror.url()), vpc.expose(aws.url()), vpc.expose(metadata.url())));
    }

    MetadataServer metadata(String instanceId, String address) {
        return closedAfterwards(MetadataServer.of(instanceId, address)).withRole("ASIAROLLCALLTEST", "test", "token");
    }

    /** Creates an Auto Scaling group of one instance in the guests' subnet, and returns the instance's ID. */
    String instanceInGroup() {
        return instancesInGroup(1).get(0);
    }

    /** Like {@link #instanceInGroup}, but with several instances. */
    List<String> instancesInGroup(int size) {
        String name = Moto.name("etcd");
        String network = moto.ec2.createVpc(r -> r.cidrBlock(Vpc.SUBNET)).vpc().vpcId();
        // The lower half of the subnet has the address of the exposed servers.
        String subnet = moto.ec2
                .createSubnet(r -> r.vpcId(network).cidrBlock("192.0.2.128/26"))
                .subnet()
                .subnetId();
        moto.scaling.createLaunchConfiguration(
                r -> r.launchConfigurationName(name).imageId("ami-12c6146b").instanceType("t3.micro"));
        moto.scaling.createAutoScalingGroup(r -> r.autoScalingGroupName(name)
                .launchConfigurationName(name)
                .minSize(size)
                .maxSize(size)
                .vpcZoneIdentifier(subnet));
        Map.of("join", "LAUNCHING", "leave", "TERMINATING")
                .forEach((hook, transition) -> moto.scaling.putLifecycleHook(r -> r.autoScalingGroupName(name)
                        .lifecycleHookName(hook)
                        .lifecycleTransition("autoscaling:EC2_INSTANCE_" + transition)));
        return moto.group(name);
    }
}
