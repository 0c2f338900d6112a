package io.github.rollcall.etcdcluster.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.etcd.EtcdEntry;
import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.EtcdLab.Node;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.ToolRunner;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.awaitility.Awaitility;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;

/** A group with real etcd members and a bucket. S3 has its own proxy, so that it can fail while EC2 works. */
final class RestoreLab implements AutoCloseable {
    final EtcdLab group;
    final AwsProxy s3Proxy = AwsProxy.before(Moto.shared());

    private final S3Client s3 = Moto.shared().client(S3Client.builder());
    private final String bucket;
    private String prefix = "etcd";
    private String region = Moto.REGION;

    RestoreLab(EtcdLab group) {
        this(group, Moto.name("backups"));
        s3.createBucket(request -> request.bucket(bucket));
    }

    private RestoreLab(EtcdLab group, String bucket) {
        this.group = group;
        this.bucket = bucket;
    }

    /** Returns a lab in which another group uses this lab's bucket and prefix. */
    RestoreLab withSameStore(EtcdLab other) {
        return new RestoreLab(other, bucket);
    }

    /** Returns a lab in which another group has its own prefix in this lab's bucket. */
    RestoreLab withPrefix(EtcdLab other, String otherPrefix) {
        RestoreLab lab = withSameStore(other);
        lab.prefix = otherPrefix;
        return lab;
    }

    /** Returns a lab in which a group with the same name and backup URL runs in another region. */
    RestoreLab namesake() {
        RestoreLab lab = withSameStore(group.namesakeIn("eu-west-1"));
        lab.region = "eu-west-1";
        return lab;
    }

    String url(String key) {
        return "s3://" + bucket + "/" + key;
    }

    List<String> keys() {
        return s3.listObjectsV2(r -> r.bucket(bucket)).contents().stream()
                .map(object -> object.key())
                .toList();
    }

    void put(String key, byte[] bytes) {
        s3.putObject(r -> r.bucket(bucket).key(key), RequestBody.fromBytes(bytes));
    }

    /** Renames a backup as if its host's clock had been wrong by that much, and returns the new key. */
    String shiftTime(String key, Duration skew) {
        var object = s3.getObjectAsBytes(r -> r.bucket(bucket).key(key));
        put(shifted(key, skew), object.asByteArray(), object.response().metadata());
        s3.deleteObject(r -> r.bucket(bucket).key(key));
        return shifted(key, skew);
    }

    /** Stores a copy of a backup as version 0.3.0 would have stored it at another time. */
    void copyWithoutProvenance(String key, Duration offset) {
        byte[] bytes = s3.getObjectAsBytes(r -> r.bucket(bucket).key(key)).asByteArray();
        put(shifted(key, offset), bytes, Map.of("rollcall-backup", "1"));
    }

    private void put(String key, byte[] bytes, Map<String, String> metadata) {
        s3.putObject(r -> r.bucket(bucket).key(key).metadata(metadata), RequestBody.fromBytes(bytes));
    }

    private static String shifted(String key, Duration offset) {
        DateTimeFormatter format = DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss", Locale.ROOT);
        String time = key.substring("etcd/".length(), key.indexOf('.'));
        return key.replace(time, format.format(LocalDateTime.parse(time, format).plus(offset)));
    }

    /** Writes keys, takes a backup, and returns the backup's key. */
    String writeAndBackUp(String... keys) {
        group.awaitQuorum();
        List.of(keys).forEach(group::write);
        Node member = group.serving().get(0);
        Run backup = tool(member, "--backup", "--endpoints", member.clientUrl()).run();
        assertThat(backup.exit()).as("%s", backup).isZero();
        return backup.out().strip();
    }

    /** Terminates every instance, and returns the instances of a new group of that size. */
    List<Node> loseEverything(int size) {
        group.nodes().forEach(group::retire);
        return group.scale(size);
    }

    /** Moves an object to a storage class that cannot be read. */
    void archive(String key) {
        byte[] bytes = s3.getObjectAsBytes(r -> r.bucket(bucket).key(key)).asByteArray();
        s3.putObject(r -> r.bucket(bucket).key(key).storageClass("GLACIER"), RequestBody.fromBytes(bytes));
    }

    /** Changes one byte in the middle of a stored backup. */
    void damage(String key) {
        var object = s3.getObjectAsBytes(r -> r.bucket(bucket).key(key));
        byte[] bytes = object.asByteArray();
        bytes[bytes.length / 2] ^= 1;
        put(key, bytes, object.response().metadata());
    }

    InProcess tool(Node node, String... args) {
        return node.toolWithVariables()
                .env("AWS_ENDPOINT_URL_S3", s3Proxy.url().toString())
                .env("PATH", EtcdLab.pathWithEtcd())
                .env("AWS_REGION", region)
                .args("--backup-url", url(prefix))
                .args(args);
    }

    ToolRunner process(Node node, String... args) {
        return onStore(node.process("--output", node.parameters.toString())).args(args);
    }

    ToolRunner onStore(ToolRunner tool) {
        return tool.args("--backup-url", url(prefix))
                .env("AWS_REGION", region)
                .env("AWS_ENDPOINT_URL_S3", s3Proxy.url().toString())
                .env("PATH", EtcdLab.pathWithEtcd());
    }

    /** Starts the tool on these nodes as their units would, without starting etcd. */
    List<Run> begin(List<Node> nodes, String... args) {
        return nodes.stream()
                .map(node -> tool(node, "--output", node.parameters.toString(), "--wait", "80s")
                        .args(args)
                        .start())
                .toList();
    }

    /** Starts the tool and then etcd on these nodes, and waits until the whole group serves. */
    List<Run> start(List<Node> nodes, String... args) {
        List<Run> runs = begin(nodes, args);
        group.startWhenDone(nodes, runs);
        group.awaitMembers(group.nodes());
        return runs;
    }

    /** Asserts that every member has exactly these keys below /data/, at the same revisions. */
    void assertEveryMemberHas(String... keys) {
        List<List<EtcdEntry>> replicas = Awaitility.await("reads from every member")
                .ignoreExceptions()
                .until(
                        () -> group.nodes().stream()
                                .map(n -> n.etcd().all("/data/"))
                                .toList(),
                        all -> true);
        assertThat(replicas.get(0)).extracting(EtcdEntry::key).containsExactlyInAnyOrder(keys);
        assertThat(replicas).containsOnly(replicas.get(0));
    }

    @Override
    public void close() {
        group.close();
        s3Proxy.close();
        s3.close();
    }
}
