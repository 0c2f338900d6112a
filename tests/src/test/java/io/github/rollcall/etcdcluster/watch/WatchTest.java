package io.github.rollcall.etcdcluster.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcdcluster.history.Backup;
import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.EtcdLab.Node;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.SmallDisk;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Object;

/** Tests {@code --watch} beside real etcd members. */
class WatchTest {
    private final S3Client s3 = Moto.shared().client(S3Client.builder());
    private final String bucket = Moto.name("watched");
    private final String store = "--backup-url=s3://" + bucket + "/etcd";
    private final List<Watcher> watchers = new ArrayList<>();
    private final List<AutoCloseable> servers = new ArrayList<>();

    @TempDir
    private Path folder;

    @BeforeEach
    void createBucket() {
        s3.createBucket(request -> request.bucket(bucket));
    }

    @AfterEach
    void stop() throws Exception {
        watchers.forEach(Watcher::close);
        for (AutoCloseable server : servers) {
            server.close();
        }
    }

    @Test
    void oneNodeBacksUpAndItsSuccessorRemovesItsMember() {
        EtcdLab lab = lab(3);
        List<Node> nodes = lab.nodes();
        nodes.forEach(node -> watch(lab, node).start(store));
        eventually(all -> keys().size() == 1);
        List<Watcher> coordinators =
                watchers.stream().filter(Watcher::isCoordinator).toList();
        assertThat(coordinators).hasSize(1);
        Watcher first = coordinators.get(0);
        eventually(all -> first.metric("rollcall_etcd_backup_age_seconds") < 900);
        assertThat(first.get("/status.json"))
                .contains(keys().get(0), "coordinator", nodes.get(0).id, "weekly=4, from the defaults");
        first.run.says("retention policy in force");

        assertThat(first.run.signal("TERM").exit()).isZero();
        assertThat(lab.members()).as("a stop is not a departure").hasSize(3);
        lab.retire(nodes.get(watchers.indexOf(first)));

        eventually(all -> lab.members().size() == 2);
        assertThat(keys()).as("the new coordinator continues the schedule").hasSize(1);
        InProcess.Run outside = InProcess.script("EtcdAwsCluster")
                .aws(lab.aws.url())
                .args(lab.options(folder).toArray(String[]::new))
                .args("--backup", store, "--asg", lab.group)
                .run();
        assertThat(outside.exit()).as("%s", outside).isZero();
        assertThat(keys()).contains(outside.out().strip());
    }

    @Test
    void aGroupThatIsScaledToZeroKeepsItsLastWrite() {
        EtcdLab lab = lab(3);
        List<Node> nodes = lab.nodes();
        nodes.forEach(node -> watch(lab, node).start(store));
        eventually(all -> keys().size() == 1);
        lab.write("the-last-write");

        for (Watcher watcher : watchers) {
            watcher.aws.answer("DescribeAutoScalingGroups", AwsProxy.ALWAYS, emptyingGroup(lab.group, nodes));
        }
        watchers.forEach(watcher -> watcher.hooks.terminate());

        eventually(all ->
                all.stream().allMatch(watcher -> watcher.hooks.completions().contains("leave CONTINUE")));
        assertThat(lab.members()).hasSize(1);
        assertThat(newestBackup()).contains("the-last-write");
    }

    @Test
    void theLastMemberHoldsTheHookUntilAReplacementJoins() {
        EtcdLab lab = lab(1);
        Watcher old = watch(lab, lab.nodes().get(0)).start(store);
        eventually(all -> keys().size() == 1);
        lab.write("before-termination");

        old.hooks.terminate();
        old.run.says("this is the last member").says("backup: stored", 2);
        eventually(all -> !old.hooks.heartbeats().isEmpty());
        assertThat(old.hooks.completions()).isEmpty();
        assertThat(newestBackup()).contains("before-termination");

        Node replacement = lab.scale(2).get(0);
        Watcher next = watch(lab, replacement);
        next.hooks.launch();
        next.start(store).run.says("the local member is unavailable").says("lifecycle hook found", 2);
        assertThat(next.hooks.completions()).isEmpty();
        replacement.start();

        eventually(all -> old.hooks.completions().contains("leave CONTINUE")
                && next.hooks.completions().contains("join CONTINUE"));
        assertThat(lab.members()).extracting(EtcdMember::name).containsExactly(replacement.id);
    }

    @Test
    void onlyABackupBeforeATerminationMayUseTheReserve() {
        EtcdLab lab = lab(1);
        lab.write("the-last-write");
        Path small = folder.resolve("small");
        servers.add(new SmallDisk(small, "100m"));
        Watcher last = watch(lab, lab.nodes().get(0)).start(store, "--backup-temp-dir=" + small);
        last.run.says("plus a reserve of");

        last.metadata.spotNotice("stop", Instant.now().plusSeconds(120));
        last.run.says("the member stays in the cluster");
        eventually(all -> last.metric("rollcall_etcd_task_failing{task=\"final-backup\"}") == 1);
        assertThat(keys()).isEmpty();

        last.metadata.spotNotice("terminate", Instant.now().plusSeconds(40));
        last.run.says("releasing the instance without removing its member");
        assertThat(newestBackup()).contains("the-last-write");
    }

    @Test
    void aMemberThatWasReleasedForSpotLeavesWhenAReplacementJoins() {
        EtcdLab lab = lab(1);
        Watcher old = watch(lab, lab.nodes().get(0)).start();
        old.metadata.spotNotice("terminate", Instant.now().plusSeconds(40));
        old.run.says("releasing the instance without removing its member");

        Node replacement = lab.scale(2).get(0);
        replacement.start();

        old.run.says("leave done");
        assertThat(lab.members()).extracting(EtcdMember::name).containsExactly(replacement.id);
    }

    @Test
    void standbyKeepsTheMemberAndALoneSurvivorIsBackedUp() {
        EtcdLab lab = lab(2);
        List<Node> nodes = lab.nodes();
        Watcher survivor = watch(lab, nodes.get(0)).start(store);
        eventually(all -> keys().size() == 1);

        survivor.hooks.standby();
        survivor.run.says("the member stays in the cluster").says("backup: stored", 2);
        assertThat(lab.members()).hasSize(2);

        lab.write("only-on-the-survivor");
        nodes.get(0).etcd().get("only-on-the-survivor");
        nodes.get(1).kill();
        survivor.run.says("the local member is not serving");
        survivor.metadata.spotNotice("terminate", Instant.now().plusSeconds(30));

        survivor.run.says("releasing the instance without removing its member");
        assertThat(newestBackup()).contains("only-on-the-survivor");
        assertThat(keys()).anyMatch(key -> key.endsWith("_noquorum.db"));
    }

    @Test
    void aRestartedSurvivorIsSavedFromItsDatabaseFile() {
        EtcdLab lab = lab(2);
        Node survivor = lab.nodes().get(0);
        lab.write("only-on-the-disk");
        survivor.etcd().get("only-on-the-disk");
        lab.retire(lab.nodes().get(1));
        survivor.stop();
        survivor.startEtcd(EtcdLab.Way.ENVIRONMENT_FILE);
        // A store that cannot be read must not prevent the final backup.
        String damaged = "etcd/restore_1_1.json";
        s3.putObject(request -> request.bucket(bucket).key(damaged), RequestBody.fromString("{"));
        Watcher watcher = watch(lab, survivor).start(store);

        watcher.hooks.terminate();

        watcher.run.says("saving its database file").says("the instances of all other members are terminated");
        eventually(all -> watcher.hooks.completions().contains("leave CONTINUE"));
        lab.retire(survivor);
        s3.deleteObject(request -> request.bucket(bucket).key(damaged));
        Node next = lab.scale(1).get(0);
        InProcess.Run restore = next.tool(store, "--restore", "latest", "--output", next.parameters.toString())
                .env("PATH", EtcdLab.pathWithEtcd())
                .run();
        assertThat(restore.exit()).as("%s", restore).isZero();
        next.startEtcd(EtcdLab.Way.ENVIRONMENT_FILE);
        lab.awaitMembers(List.of(next));
        assertThat(next.etcd().get("only-on-the-disk")).isPresent();
    }

    @Test
    void aCorruptMemberIsNotBackedUpAndCanLeave() {
        EtcdLab lab = lab(2);
        Node corrupt = lab.nodes().get(0);
        corrupt.raiseAlarm("CORRUPT");
        InProcess.Run backup = corrupt.tool("--backup", store, "--endpoints", corrupt.clientUrl())
                .run();
        assertThat(backup.err()).contains("backing up another member instead");
        assertThat(backup.out()).contains(".db").doesNotContain("_noquorum");

        Watcher watcher = watch(lab, corrupt).start(store);
        watcher.run.says("alarm=CORRUPT");
        watcher.hooks.terminate();
        eventually(all -> watcher.hooks.completions().contains("leave CONTINUE"));

        Node last = lab.nodes().get(1);
        assertThat(last.etcd().cluster().members().members())
                .extracting(EtcdMember::name)
                .containsExactly(last.id);
        last.raiseAlarm("CORRUPT");
        InProcess.Run suspect = last.tool("--backup", store, "--endpoints", last.clientUrl(), "--keep-last=1")
                .run();
        assertThat(suspect.err()).contains("--restore latest does not use it");
        assertThat(keys()).contains(backup.out().strip(), suspect.out().strip());
    }

    @Test
    void anInstanceWithoutDataIsReleasedImmediately() {
        EtcdLab lab = EtcdLab.of(3);
        servers.add(lab);
        Watcher empty = watch(lab, lab.nodes().get(0));
        empty.hooks.terminate();

        empty.start(store);

        eventually(all -> empty.hooks.completions().contains("leave CONTINUE"));
        assertThat(keys()).isEmpty();
    }

    @Test
    void backupsResumeAfterOutagesOfS3AndEtcd() {
        EtcdServer etcd = EtcdServer.start();
        servers.add(etcd);
        s3.deleteBucket(request -> request.bucket(bucket));
        Watcher watcher = watch(etcd);
        assertThat(watcher.tool.args(store, "--dry-run").run().exit()).isEqualTo(78);
        watcher.start(store, "--backup-every", "2s").run.says("cannot upload the backup");
        eventually(all -> watcher.metric("rollcall_etcd_task_failing{task=\"backup\"}") == 1);
        assertThat(watcher.metric("rollcall_etcd_backup_age_seconds")).isNaN();

        createBucket();
        watcher.run.says("backup: stored", 2);
        etcd.kill();
        watcher.run.says("the local member is unavailable");
        assertThat(watcher.metric("rollcall_etcd_member_serving")).isZero();
        etcd.startAgain();
        etcd.put("after-the-restart", "1");

        eventually(all -> newestBackup().contains("after-the-restart"));
        assertThat(watcher.metric("rollcall_etcd_task_failing{task=\"backup\"}"))
                .isZero();
    }

    @Test
    void aFullDatabaseIsStillBackedUp() {
        EtcdServer etcd = EtcdServer.start();
        servers.add(etcd);
        etcd.ask("maintenance/alarm", json("{action: 'ACTIVATE', memberID: '1', alarm: 'NOSPACE'}"));

        Watcher watcher = watch(etcd).start(store);

        watcher.run.says("alarm=NOSPACE").says("backup: stored");
        assertThat(watcher.metric("rollcall_etcd_alarms")).isOne();
        assertThat(etcd.all(Coordination.KEY)).isEmpty();
    }

    /** Debian 12's etcd is too old to be defragmented. With {@code -Drollcall.servers=newest}, every member is. */
    @Test
    void membersAreDefragmentedOnlyOnASafeVersion() {
        List<EtcdServer> cluster = EtcdServer.startCluster(3);
        servers.addAll(cluster);
        EtcdServer etcd = cluster.get(0);
        for (int i = 0; i < 12; i++) {
            etcd.put("big", "x".repeat(500_000));
        }
        etcd.put("big", "small");
        etcd.ask("kv/compaction", json("{revision: " + etcd.revision() + ", physical: true}"));
        await().until(() -> {
            // Pages are counted as free only after later commits.
            etcd.put("tick", "1");
            return cluster.stream()
                    .allMatch(member -> status(member, "dbSizeInUse").getAsLong() < 1 << 20);
        });

        Watcher watcher = watch(etcd).start("--defrag-threshold", "1");

        if (DefragRules.isSafe(status(etcd, "version").getAsString())) {
            watcher.run.says("defragment: defragmented", 3).says("transferred leadership");
            assertThat(cluster).allMatch(member -> status(member, "dbSize").getAsLong() < 1 << 20);
        } else {
            watcher.run.says("defragmentation can corrupt data");
            assertThat(cluster).allMatch(member -> status(member, "dbSize").getAsLong() > 5 << 20);
        }
        assertThat(etcd.all("big")).containsEntry("big", "small");
    }

    @Test
    void backupsOfOtherClustersOrTheFutureAreNotTheNewest() {
        Instant now = Instant.now();
        Backup ours = new Backup("ours", now.minusSeconds(900), 1, 1, "", "", 1);
        List<Backup> stored = List.of(
                new Backup("future", now.plusSeconds(3600), 1, 1, "", "", 1),
                new Backup("other", now, 2, 1, "", "", 1),
                ours);

        assertThat(BackupSchedule.newest(stored, Optional.of(1L), now)).contains(ours);
    }

    private EtcdLab lab(int size) {
        EtcdLab lab = EtcdLab.cluster(size);
        servers.add(lab);
        return lab;
    }

    private Watcher watch(EtcdLab lab, Node node) {
        watchers.add(Watcher.of(lab, node));
        return watchers.get(watchers.size() - 1);
    }

    private Watcher watch(EtcdServer etcd) {
        try (EtcdConnection connection = etcd.connect()) {
            long id = connection.cluster().status().memberId();
            URI peer = URI.create(
                    connection.cluster().members().byId(id).peerUrls().get(0));
            List<String> options = List.of(
                    "--client-port=" + etcd.url().getPort(), "--peer-port=" + peer.getPort(), "--data-dir=" + folder);
            watchers.add(new Watcher("i-0123456789abcdef0", "127.0.0.1", options));
            return watchers.get(watchers.size() - 1);
        }
    }

    private void eventually(Predicate<List<Watcher>> condition) {
        await().untilAsserted(() ->
                assertThat(condition.test(watchers)).as("%s", watchers).isTrue());
    }

    private List<String> keys() {
        return s3.listObjectsV2(request -> request.bucket(bucket)).contents().stream()
                .map(S3Object::key)
                .sorted()
                .toList();
    }

    private String newestBackup() {
        List<String> keys = keys();
        return s3.getObjectAsBytes(request -> request.bucket(bucket).key(keys.get(keys.size() - 1)))
                .asString(StandardCharsets.ISO_8859_1)
                .replaceAll("[^a-z-]+", " ");
    }

    private static JsonElement status(EtcdServer member, String field) {
        return member.ask("maintenance/status", new JsonObject()).get(field);
    }

    private static JsonObject json(String text) {
        return JsonParser.parseString(text).getAsJsonObject();
    }

    /** Describes a group whose instances wait for their hooks. moto would terminate them immediately. */
    private static String emptyingGroup(String name, List<Node> nodes) {
        String instances = nodes.stream()
                .map(node -> "<member><InstanceId>" + node.id
                        + "</InstanceId><LifecycleState>Terminating:Wait</LifecycleState></member>")
                .collect(Collectors.joining());
        return """
                <DescribeAutoScalingGroupsResponse><DescribeAutoScalingGroupsResult><AutoScalingGroups><member>
                <AutoScalingGroupName>%s</AutoScalingGroupName><DesiredCapacity>0</DesiredCapacity><Instances>%s</Instances>
                </member></AutoScalingGroups></DescribeAutoScalingGroupsResult></DescribeAutoScalingGroupsResponse>""".formatted(name, instances);
    }
}
