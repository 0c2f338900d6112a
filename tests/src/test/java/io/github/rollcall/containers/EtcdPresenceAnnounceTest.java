package io.github.rollcall.containers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdEntry;
import io.github.rollcall.etcd.Lease;
import io.github.rollcall.harness.ContainerTargetGroup;
import io.github.rollcall.harness.DockerProxy;
import io.github.rollcall.harness.EtcdProxy;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.EtcdWatcher;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code etcd-presence --announce} with a real dockerd, etcd and lbmanager. */
class EtcdPresenceAnnounceTest extends EtcdPresenceScene {
    private static final String API = "alb/us-east-1/api/multiple";
    private static final String SINGLE = "alb/us-east-1/api/single";

    private final String path = "/lb-" + own;
    private final EtcdConnection client = closed(etcd().connect());

    private InProcess tool(String... more) {
        return etcdPresence("--all", "--label", own, "--announce", "--config-path", path)
                .args(more);
    }

    private Run announcing(String... more) {
        return closed(tool("--instance-id", "i-1").args(more).start()).says("ready");
    }

    private void labelled(String name, String targets, String... more) {
        container(
                name,
                Stream.concat(
                                Stream.of("-p", "80", "--label", own, "--label", "rollcall.announce=" + targets),
                                Stream.of(more))
                        .toArray(String[]::new));
    }

    private String key(String target, String container) {
        return path + "/" + target + "/i-1:" + published(container, "80");
    }

    private void awaitAnnounced(String... keys) {
        await().untilAsserted(() -> assertThat(etcd().all(path + "/")).containsOnlyKeys(keys));
    }

    private void awaitNoneAnnounced() {
        await().untilAsserted(() -> assertThat(etcd().all(path + "/")).isEmpty());
    }

    private EtcdEntry entry(String key) {
        return client.get(key).orElseThrow();
    }

    private void delete(String key) {
        client.transaction().delete(key).commit();
    }

    private ContainerTargetGroup managedGroup() {
        ContainerTargetGroup group = closed(new ContainerTargetGroup());
        closed(InProcess.script("LbManager")
                        .env("ETCDCTL_ENDPOINTS", etcd().url().toString())
                        .args("--endpoint-url", group.url().toString(), "--config-path", path)
                        .start())
                .says("lbmanager: ready");
        return group;
    }

    private void awaitTargets(ContainerTargetGroup group, String... containers) {
        List<String> expected = Stream.of(containers)
                .map(name -> "i-1:" + published(name, "80"))
                .sorted()
                .toList();
        await().untilAsserted(() -> assertThat(group.targets()).isEqualTo(expected));
    }

    @Test
    void theTargetGroupFollowsAServiceThatScales() {
        ContainerTargetGroup group = managedGroup();
        Run run = closed(tool().on(closed(MetadataServer.of("i-1", "10.0.1.7"))).start())
                .says("ready");

        labelled(web + 1, API);
        awaitTargets(group, web + 1);
        labelled(web + 2, API);
        labelled(web + 3, API);
        awaitTargets(group, web + 1, web + 2, web + 3);
        docker().docker("rm", "-f", web + 1, web + 3);
        awaitTargets(group, web + 2);

        assertThat(run.signal("TERM").exit()).isZero();
        awaitTargets(group);
        assertThat(run.err()).doesNotContain("warning", "error");
    }

    @Test
    void aSwitchIsNotUndoneUntilTheContainerRestarts() {
        ContainerTargetGroup group = managedGroup();
        Run run =
                closed(tool("--instance-id", "i-1", "--interval", "1s").start()).says("ready");
        labelled(web, SINGLE);
        awaitTargets(group, web);
        long written = entry(root + "/" + web + "/80/port").modRevision();

        labelled(db, SINGLE);
        run.says(web + ": the key was deleted in a switch");
        awaitTargets(group, db);
        assertThat(entry(root + "/" + web + "/80/port").modRevision())
                .as("its other keys are untouched")
                .isEqualTo(written);

        docker().docker("restart", "-t", "0", web);
        awaitTargets(group, web);
    }

    /** Writes the key of a member on another host, and returns it. */
    private String takeOverFromAnotherHost() {
        String rival = path + "/" + SINGLE + "/i-2:80";
        etcd().put(rival, "");
        return rival;
    }

    @ParameterizedTest
    @CsvSource({SINGLE + ", false", SINGLE + ", true", API + ", true"})
    void aRestartOfTheDaemonDoesNotTakeTheTrafficBack(String target, boolean seesTheSwitch) {
        labelled(web, target);
        Run first = announcing("--interval", "1s");
        String rival = takeOverFromAnotherHost();
        if (seesTheSwitch) {
            delete(key(target, web));
            first.says("deleted in a switch");
        }
        assertThat(first.signal("TERM").exit()).isZero();

        announcing("--interval", "2s").says(web + ": published");

        assertThat(etcd().all(path + "/")).containsOnlyKeys(rival);
        docker().docker("restart", "-t", "0", web);
        awaitAnnounced(rival, key(target, web));
    }

    @Test
    void aReplacedContainerDoesNotUseAGapOfItsReplacement() {
        labelled(web, SINGLE);
        Run first = announcing("--interval", "1s");
        String rival = takeOverFromAnotherHost();
        delete(key(SINGLE, web));
        first.says("deleted in a switch");
        assertThat(first.signal("TERM").exit()).isZero();
        delete(rival);

        announcing().says("has no member");

        assertThat(etcd().all(path + "/")).isEmpty();
    }

    @Test
    void aContainerThatWasStartedWhileTheDaemonWasDownTakesTheTraffic() {
        labelled(web, SINGLE);
        assertThat(announcing().signal("TERM").exit()).isZero();
        String rival = takeOverFromAnotherHost();
        docker().docker("restart", "-t", "0", web);

        announcing();

        assertThat(entry(key(SINGLE, web)).modRevision())
                .isGreaterThan(entry(rival).modRevision());
    }

    @Test
    void theOnlyContainerIsAnnouncedAgainAfterARestartOfTheDaemon() {
        labelled(web, SINGLE);
        assertThat(announcing().signal("TERM").exit()).isZero();

        announcing();

        assertThat(etcd().all(path + "/")).containsOnlyKeys(key(SINGLE, web));
    }

    @Test
    void aRestartWhoseEventsWereLostTakesTheTraffic() {
        DockerProxy proxy = closed(DockerProxy.before(docker()));
        container(web, "-p", Ports.next() + ":80", "--label", own, "--label", "rollcall.announce=" + SINGLE);
        Run run = closed(tool("--instance-id", "i-1", "--interval", "1s")
                        .env("DOCKER_HOST", proxy.host())
                        .start())
                .says("ready");
        String rival = takeOverFromAnotherHost();
        delete(key(SINGLE, web));
        run.says("deleted in a switch");

        proxy.swallowEvents();
        proxy.allowOnly("/nothing");
        docker().docker("restart", "-t", "0", web);
        proxy.allowOnly("");
        proxy.cut();

        awaitAnnounced(rival, key(SINGLE, web));
    }

    @Test
    void aContainerThatRecoversDoesNotTakeTheTrafficBack() {
        labelled(web, SINGLE);
        Run run = announcing();
        docker().docker("pause", web);
        awaitNoneAnnounced();
        String rival = takeOverFromAnotherHost();

        docker().docker("unpause", web);

        run.says(web + ": published", 2);
        assertThat(etcd().all(path + "/")).containsOnlyKeys(rival);
    }

    @Test
    void aLostLeaseDoesNotTakeTheTrafficBack() {
        labelled(web, SINGLE);
        Run run = announcing("--interval", "1s");
        String rival = takeOverFromAnotherHost();

        Lease.revoke(client, entry(key(SINGLE, web)).lease());

        run.says(web + ": published", 2);
        assertThat(etcd().all(path + "/")).containsOnlyKeys(rival);
    }

    /** The restore of a backup from before the switch-over leaves the same state: the older key, and no lease. */
    @Test
    void anOlderKeyHasNotTakenOverAfterALostLease() {
        String older = takeOverFromAnotherHost();
        labelled(web, SINGLE);
        Run run = announcing("--interval", "1s");

        Lease.revoke(client, entry(key(SINGLE, web)).lease());

        run.says(web + ": published", 2);
        assertThat(etcd().all(path + "/")).containsOnlyKeys(older, key(SINGLE, web));
    }

    @Test
    void aLoadBalancerThatASwitchHasLeftEmptyIsReported() throws Exception {
        ContainerTargetGroup group = managedGroup();
        Run run = announcing("--http", Ports.hostAndPort());
        String problems = "rollcall_container_problems{container=\"" + web + "\"} ";
        labelled(web, SINGLE);
        awaitTargets(group, web);
        labelled(db, SINGLE);
        awaitTargets(group, db);
        assertThat(run.err()).doesNotContain("has no member");

        docker().docker("kill", db);

        run.says("alb/us-east-1/api has no member");
        assertThat(etcd().all(path + "/")).isEmpty();
        assertThat(http(run, "/").body()).contains("has no member", "#switch-overs");
        assertThat(http(run, "/metrics").body()).contains(problems + "1.0");

        docker().docker("restart", "-t", "0", web);
        run.says("the problem no longer applies");
        awaitTargets(group, web);
        assertThat(http(run, "/metrics").body()).contains(problems + "0.0");
    }

    @Test
    void aPortOnTheAddressOfAnyBridgeIsNotAnnounced() {
        docker().docker("network", "create", own);
        closed(() -> docker().docker("network", "rm", own));
        String gateway = docker().docker("network", "inspect", "--format", "{{(index .IPAM.Config 0).Gateway}}", own)
                .strip();
        Run run = announcing();

        container(web, "-p", gateway + "::80", "--label", own, "--label", "rollcall.announce=" + API);

        run.says("port 80 is published only on " + gateway).says(web + ": published");
        assertThat(etcd().all(path + "/")).isEmpty();
    }

    @Test
    void aSwitchIsNoticedEvenIfAPauseComesFirst() {
        labelled(web, SINGLE);
        Run run = announcing("--interval", "1h", "--ttl", "24h");
        delete(key(SINGLE, web));

        docker().docker("pause", web);
        run.says(web + ": withdrawn");
        docker().docker("unpause", web);
        run.says(web + ": published", 2);

        assertThat(etcd().all(path + "/")).isEmpty();
    }

    @Test
    void aKeyOfClassMultipleIsRestoredUnlessItWasSwitched() {
        labelled(web, API);
        Run run = announcing("--interval", "1s");
        String key = key(API, web);
        assertThat(entry(key).lease())
                .isEqualTo(entry(root + "/" + web + "/80/port").lease());

        delete(key);
        run.says("restoring the deleted keys");
        awaitAnnounced(key);

        etcd().put(path + "/" + SINGLE + "/i-2:80", "");
        delete(key);
        run.says("deleted in a switch");
        awaitAnnounced(path + "/" + SINGLE + "/i-2:80");
    }

    @Test
    void theKeyFollowsHealthAndTheStopSignal() {
        announcing("--withdraw-on-stop-signal");
        labelled(web, API, "--health-cmd", "test ! -e /ill", "--health-interval", "500ms", "--health-retries", "1");
        awaitAnnounced(key(API, web));

        docker().docker("exec", web, "/bin/busybox", "touch", "/ill");
        awaitNoneAnnounced();
        docker().docker("exec", web, "/bin/busybox", "rm", "/ill");
        awaitAnnounced(key(API, web));

        // As process 1 it ignores the signal, so the container keeps running.
        docker().docker("kill", "--signal", "TERM", web);
        awaitNoneAnnounced();
    }

    @Test
    void aKeyWithoutAPortStaysUntilItsLastContainerStops() {
        String target = "elb/us-east-1/web/multiple";
        Run run = announcing();
        EtcdWatcher watcher = closed(EtcdWatcher.of(etcd(), path + "/"));
        labelled(web, target);
        labelled(db, target);
        run.says(db + ": published");

        docker().docker("kill", db);
        run.says(db + ": withdrawn");
        awaitAnnounced(path + "/" + target + "/i-1");
        docker().docker("kill", web);

        await().until(() -> !watcher.deleted().isEmpty());
        assertThat(watcher.events()).as("one write and one deletion").hasSize(2);
    }

    @Test
    void aBadLabelIsLoggedOnceAndShownAndHarmsNoOther() throws Exception {
        labelled(db, "alb/us-east-1a/<b>/multiple");
        Run run = announcing("--http", Ports.hostAndPort());
        labelled(web, API);
        awaitAnnounced(key(API, web));

        assertThat(run.count("is not a region")).isEqualTo(1);
        assertThat(http(run, "/").body())
                .contains(
                        "Needs attention", db + ": label &#39;rollcall.announce&#39;", "&lt;b&gt;", " of 2 published");
        assertThat(http(run, "/metrics").body()).contains("rollcall_container_problems{container=\"" + db + "\"} 1.0");
        assertThat(etcd().all(root + "/" + db + "/")).hasSize(2);
    }

    @Test
    void aNewRunRemovesStaleKeysAndRemembersSwitches() {
        String port = String.valueOf(Ports.next());
        container(web, "-p", port + ":80", "--label", own, "--label", "rollcall.announce=" + API);
        labelled(db, "alb/us-east-1/blue/single");
        labelled(own + "-stays", API);
        String stays = key(API, own + "-stays");
        crashAfterAnnouncing();
        delete(key("alb/us-east-1/blue/single", db));
        docker().docker("rm", "-f", web);
        container(own + "-stranger", "-p", port + ":80");
        EtcdWatcher watcher = closed(EtcdWatcher.of(etcd(), path + "/"));

        announcing("--ttl", "1h").says("removed outdated keys of an earlier run");

        awaitAnnounced(stays);
        await().untilAsserted(() -> assertThat(watcher.deleted()).containsExactly(path + "/" + API + "/i-1:" + port));
    }

    /** Leaves the keys and leases in etcd, as a crash does. */
    private void crashAfterAnnouncing() {
        EtcdProxy proxy = EtcdProxy.before(etcd());
        Run run = closed(tool(
                                "--instance-id",
                                "i-1",
                                "--ttl",
                                "1h",
                                "--stop-timeout",
                                "1s",
                                "--endpoints",
                                proxy.url().toString())
                        .start())
                .says("ready");
        proxy.close();
        assertThat(run.signal("TERM").exit()).isEqualTo(75);
    }

    @Test
    void aUserWithoutAccessToTheJournalStillAnnounces() {
        EtcdServer guarded = closed(EtcdServer.start());
        guarded.addUser("presence", "right", root + "/", path + "/");
        guarded.enableAuth("root");
        labelled(web, API);

        closed(tool("--instance-id", "i-1", "--endpoints", guarded.url().toString())
                        .env("ETCDCTL_USER", "presence:right")
                        .start())
                .says("has no access to /rollcall/etcd-presence/")
                .says("announced=" + API + "/i-1:" + published(web, "80"));
    }

    @Test
    void anUnknownInstanceIsWaitedForWithAdvice() {
        MetadataServer metadata = closed(MetadataServer.of("i-1", "10.0.1.7")).is(MetadataServer.Mood.THROTTLED);
        labelled(web, API);
        closed(tool().on(metadata).start()).says("--announce needs the instance id, or --instance-id");

        metadata.is(MetadataServer.Mood.WELL);

        awaitAnnounced(key(API, web));
    }

    @Test
    void aNoticeWithdrawsEverythingUntilItEnds() throws Exception {
        MetadataServer metadata = closed(MetadataServer.of("i-1", "10.0.1.7")).targetState("Warmed:Running");
        labelled(web, API);
        Run run = closed(tool("--leave-on", "spot,scale-in", "--http", Ports.hostAndPort())
                        .on(metadata)
                        .start())
                .says("ready published=\"nothing yet\"");
        assertThat(http(run, "/readyz").body()).contains("scale-in");

        metadata.targetState("InService");
        awaitAnnounced(key(API, web));
        JsonNode members =
                new ObjectMapper().readTree(http(run, "/status.json").body()).findValue("members");
        assertThat(members)
                .as("only lbmanager knows whether a member is registered")
                .filteredOn(member -> member.get("name").asText().startsWith(API))
                .singleElement()
                .matches(member -> member.get("present").isNull());

        metadata.spotNotice("terminate", Instant.now().plus(Duration.ofMinutes(2)));
        awaitNoneAnnounced();
        assertThat(etcd().all(root + "/")).isEmpty();
        assertThat(http(run, "/status.json").body()).contains("not published: Spot interruption");
        assertThat(run.isAlive()).isTrue();
    }

    private InProcess afterAHandover(String... more) throws IOException {
        return tool(more)
                .env(
                        "ROLLCALL_HANDOVER_FILE",
                        Files.createFile(folder.resolve("handover")).toString());
    }

    @Test
    void aPlannedRestartAnnouncesAContainerAgainThatNobodyHasReplaced() throws IOException {
        labelled(web, SINGLE);
        crashAfterAnnouncing();
        delete(key(SINGLE, web));

        closed(afterAHandover("--instance-id", "i-1").start()).says("ready");

        assertThat(etcd().all(path + "/")).containsOnlyKeys(key(SINGLE, web));
    }

    @Test
    void aNoticeDuringAHandoverWithdrawsTheKeysOfThePreviousProcess() throws IOException {
        labelled(web, "elb/us-east-1/web/multiple," + API);
        crashAfterAnnouncing();
        MetadataServer metadata = closed(MetadataServer.of("i-1", "10.0.1.7"));
        metadata.spotNotice("terminate", Instant.now().plus(Duration.ofMinutes(2)));

        Run run = closed(afterAHandover("--leave-on", "spot", "--linger", "1s")
                        .on(metadata)
                        .start())
                .says("out of service");

        assertThat(etcd().all(path + "/")).isEmpty();
        assertThat(run.err()).contains("lingering");
    }
}
