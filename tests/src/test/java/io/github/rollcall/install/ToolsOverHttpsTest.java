package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.Bundles;
import io.github.rollcall.harness.DockerServer;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.TlsFront;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.harness.aws.ScalingInstance;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.tests.Packed;
import io.github.rollcall.tool.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.elasticloadbalancing.model.Instance;
import software.amazon.awssdk.services.s3.S3Client;

/** Runs each tool from its bundle against AWS and etcd with TLS. */
class ToolsOverHttpsTest {
    private final Moto moto = Moto.shared();
    private final TlsFront aws = TlsFront.before(moto.url());
    private final String id = moto.instance().instanceId();
    private final String web = moto.classic();

    @TempDir
    private Path folder;

    @AfterEach
    void stopTheFront() {
        aws.close();
    }

    @Test
    void elbPresenceRegistersWithTheClassesOfTlsFromItsArchive() throws IOException {
        Path loaded = folder.resolve("loaded");

        succeeds(aws.serving(registration()).env("ROLLCALL_JAVA_OPTIONS", "-Xlog:class+load:file=" + loaded));

        assertThat(moto.members(web)).containsExactly(id);
        assertThat(Files.readAllLines(loaded))
                .filteredOn(line -> line.matches(".* sun\\.security\\.(ssl|validator|provider\\.certpath)\\.\\w+ .*"))
                .isNotEmpty()
                .allMatch(line -> line.contains("shared objects file"));
    }

    @Test
    void anUntrustedCertificateAndAWrongHostNameAreRefused() {
        ToolRunner tool = registration().args("--aws-retries", "0");

        isRefused(aws.withoutTrust(tool), aws.url().toString(), "not signed by a CA");
        try (TlsFront other = TlsFront.withCertificateFor("other.example", moto.url())) {
            isRefused(other.serving(tool), other.url().toString(), "not valid for this host name");
            assertThat(other.calls()).isZero();
        }
        assertThat(aws.calls()).isZero();
    }

    @Test
    void aBundleKeepsNoKeyAndNoTrustFromItsTraining() throws IOException {
        Path root = unpacked("elb-presence");

        try (Stream<Path> files = Files.walk(root)) {
            assertThat(files.map(file -> file.getFileName().toString()))
                    .contains("cacerts")
                    .noneMatch(name -> name.matches("training|.*\\.(pem|jks)"));
        }
        assertThat(root.resolve("bin/elb-presence")).content().doesNotContain("javax.net.ssl");
        assertThat(root.resolve("lib/runtime/lib/security/cacerts"))
                .hasSameBinaryContentAs(ToolRunner.NEWEST_JDK.resolve("lib/security/cacerts"));
    }

    @Test
    void clusterCronClaimsASlotWithOneConnectionForEachService() {
        moto.elb.registerInstancesWithLoadBalancer(request -> request.loadBalancerName(web)
                .instances(Instance.builder().instanceId(id).build()));

        Run run = succeeds(aws.serving(tool("clustercron"))
                .args("--instance-id", id, "--store", newBucket(), "--slot", "1d", "--job", "report")
                .args("-o", "elb", web, "echo", "done"));

        assertThat(run.out()).isEqualTo("done\n");
        assertThat(aws.connections()).isEqualTo(2);
    }

    @Test
    void lbManagerAppliesAKeyAndVerifiesTheCertificateOfEtcd() throws IOException {
        try (EtcdServer etcd = EtcdServer.startWithTls()) {
            etcd.put("/lbManager/elb/" + Moto.REGION + "/" + web + "/multiple/" + id, "");
            ToolRunner once = aws.serving(tool("lbmanager")).args("--once");
            String byName = "https://localhost:" + etcd.url().getPort();
            // If localhost also has an IPv6 address, the error is about that address, on which etcd does not listen.
            String hosts =
                    "-Djdk.net.hosts.file=" + Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost\n");
            ToolRunner named = once.env("ROLLCALL_JAVA_OPTIONS", hosts);

            isRefused(
                    named.args("--endpoints", byName).args(etcd.tlsOptions()), byName, "not valid for this host name");
            isRefused(
                    once.args("--endpoints", etcd.url().toString()), etcd.url().toString(), "trusted CA");
            succeeds(on(etcd, once));
        }

        assertThat(moto.members(web)).containsExactly(id);
    }

    @Test
    void etcdAwsClusterUploadsABackupWithoutHashingItForTheSignature() {
        ToolRunner tool = aws.serving(tool("etcd-aws-cluster"));
        try (EtcdServer etcd = EtcdServer.startWithTls()) {
            etcd.put("key", "value");

            succeeds(on(etcd, tool)
                    .args("--backup", "--backup-url", newBucket(), "--backup-temp-dir", folder.toString()));
        }

        assertThat(aws.uploadDigests()).containsOnly("UNSIGNED-PAYLOAD");
    }

    @Test
    void etcdPresenceCompletesATerminationHook() {
        assumeTrue(DockerServer.whyNot() == null, DockerServer.whyNot());
        try (EtcdServer etcd = EtcdServer.startWithTls();
                MetadataServer metadata = MetadataServer.of(id, "10.0.1.7");
                StrictAws scaling = StrictAws.inRealTime().withoutLimits();
                TlsFront front = TlsFront.before(scaling.url())) {
            ScalingInstance instance = scaling.group("web")
                    .terminationHook("drain", Duration.ofHours(1))
                    .instance(id)
                    .on(metadata);
            ToolRunner tool = front.serving(tool("etcd-presence"))
                    .on(metadata)
                    .env("DOCKER_HOST", DockerServer.shared().host())
                    .args("--all", "--label", web, "--termination-hook", "drain");

            try (Run run = on(etcd, tool).start().says("ready")) {
                instance.terminate();

                await().atMost(run.patience())
                        .untilAsserted(() ->
                                assertThat(instance.completions()).as("%s", run).hasSize(1));
            }
        }
    }

    private ToolRunner registration() {
        return tool("elb-presence").args("--register-only", "--elb", web, "--instance-id", id);
    }

    private ToolRunner tool(String name) {
        return Bundles.command(name, unpacked(name));
    }

    private Path unpacked(String name) {
        return Bundles.unpack(name, Packed.bundles(name), folder);
    }

    private String newBucket() {
        String name = Moto.name("https");
        moto.client(S3Client.builder().forcePathStyle(true)).createBucket(request -> request.bucket(name));
        return "s3://" + name + "/prefix";
    }

    private static ToolRunner on(EtcdServer etcd, ToolRunner tool) {
        return tool.args("--endpoints", etcd.url().toString()).args(etcd.tlsOptions());
    }

    private static Run succeeds(ToolRunner command) {
        Run run = command.run();
        assertThat(run.exit()).as("%s", run).isZero();
        return run;
    }

    private static void isRefused(ToolRunner command, String... facts) {
        Run run = command.run();
        assertThat(run.exit()).as("%s", run).isEqualTo(ExitCode.UNAVAILABLE);
        assertThat(run.err()).contains(List.of(facts));
    }
}
