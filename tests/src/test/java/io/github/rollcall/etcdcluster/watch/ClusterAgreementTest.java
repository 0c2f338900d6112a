package io.github.rollcall.etcdcluster.watch;

import io.github.rollcall.harness.CheckAgreement;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.IamPolicy;
import io.github.rollcall.harness.IamProxy;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Moto;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.S3Client;

/** Compares {@code etcd-aws-cluster --check} with a backup, a drill and the start of a member that has its data. */
class ClusterAgreementTest {
    private static final IamPolicy POLICY =
            IamPolicy.of("etcd-aws-cluster", "etcd-backups").with("PREFIX", "etcd");
    private static final S3Client S3 = Moto.shared().client(S3Client.builder());
    private static EtcdLab lab;

    @BeforeAll
    static void startCluster() {
        lab = EtcdLab.cluster(1);
    }

    @AfterAll
    static void stopCluster() {
        lab.close();
    }

    @TestFactory
    Stream<DynamicTest> theCheckAgreesWithABackup() {
        CheckAgreement<Node> agreement = new CheckAgreement<>(() -> new Node("--backup"));
        for (String action : List.of("s3:PutObject", "ec2:DescribeInstances")) {
            agreement.fault("policy", "no " + action, action, node -> node.iam.enforce(POLICY.without(action)));
        }
        return agreement
                .harmless("policy", "no s3:DeleteObject with --keep-all", node -> {
                    node.iam.enforce(POLICY.without("s3:DeleteObject"));
                    node.options.add("--keep-all");
                })
                .exception(
                        "policy",
                        "no s3:AbortMultipartUpload",
                        "the parts of a failed upload would stay in the bucket",
                        node -> node.iam.enforce(POLICY.without("s3:AbortMultipartUpload")))
                .exception(
                        "policy",
                        "no s3:ListBucket",
                        "the backup is uploaded, but is neither found by a restore nor ever deleted",
                        node -> node.iam.enforce(POLICY.without("s3:ListBucket")))
                .fault("region", "another region", "eu-west-1", node -> node.options.add("--region=eu-west-1"))
                .fault("store", "a mistyped bucket", "bucket", node -> node.store = "s3://no-such-bucket/etcd")
                .fault(
                        "folder",
                        "no temporary folder",
                        "/nonexistent",
                        node -> node.options.add("--backup-temp-dir=/nonexistent"))
                .cases()
                .map(one -> DynamicTest.dynamicTest(one.name(), one.verify()::run));
    }

    @TestFactory
    Stream<DynamicTest> theCheckAgreesWithADrill() {
        return new CheckAgreement<>(() -> new Node("--verify-backup=latest").withBackup())
                .fault(
                        "policy",
                        "no s3:GetObject",
                        "s3:GetObject",
                        node -> node.iam.enforce(POLICY.without("s3:GetObject")))
                .fault("store", "an empty prefix", "backup", node -> node.store += "/empty")
                .cases()
                .map(one -> DynamicTest.dynamicTest(one.name(), one.verify()::run));
    }

    @TestFactory
    Stream<DynamicTest> theCheckAgreesWithAStart(@TempDir Path folder) {
        return new CheckAgreement<>(Node::new)
                .harmless("output", "an output file", node -> node.options.add("--output=" + folder.resolve("cluster")))
                .fault(
                        "output",
                        "no output folder",
                        "/nonexistent",
                        node -> node.options.add("--output=/nonexistent/cluster"))
                .fault(
                        "output",
                        "no runtime folder",
                        "RuntimeDirectory",
                        node -> node.options.add("--output=/run/" + node.bucket + "/cluster"))
                .harmless("options", "a restore without backups", node -> node.options.add("--restore=latest"))
                .exception(
                        "policy",
                        "no ec2:DescribeInstances",
                        "a member with data restarts without AWS, but its replacement cannot join",
                        node -> node.iam.enforce(POLICY.without("ec2:DescribeInstances")))
                .cases()
                .map(one -> DynamicTest.dynamicTest(one.name(), one.verify()::run));
    }

    private static final class Node implements CheckAgreement.SetUp {
        final IamProxy iam = IamProxy.before(Moto.shared().url()).enforce(POLICY);
        final String bucket = Moto.name("agreement");
        final List<String> options;
        String store = "s3://" + bucket + "/etcd";

        Node(String... mode) {
            options = new ArrayList<>(List.of(mode));
            S3.createBucket(request -> request.bucket(bucket));
        }

        Node withBackup() {
            CheckAgreement.failureOf(tool().args("--backup")).ifPresent(log -> {
                throw new AssertionError(log);
            });
            return this;
        }

        private InProcess tool() {
            return lab.nodes()
                    .get(0)
                    .toolWithVariables()
                    .aws(iam.url())
                    .env("PATH", EtcdLab.pathWithEtcd())
                    .env("AWS_METADATA_SERVICE_TIMEOUT", "20")
                    .args("--backup-url", store, "--wait=0s", "--aws-timeout=20s");
        }

        @Override
        public InProcess command(String... more) {
            return tool().args(options.toArray(String[]::new)).args(more);
        }

        @Override
        public Optional<String> failureOfRun() {
            return CheckAgreement.failureOf(command());
        }

        @Override
        public Object state() {
            return List.of(
                    lab.members(),
                    S3.listObjectsV2(request -> request.bucket(bucket)).contents(),
                    S3.listMultipartUploads(request -> request.bucket(bucket)).uploads());
        }

        @Override
        public void close() {
            iam.close();
        }
    }
}
