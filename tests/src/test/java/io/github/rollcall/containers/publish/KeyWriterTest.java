package io.github.rollcall.containers.publish;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.containers.SampleContainer;
import io.github.rollcall.containers.discovery.Publication;
import io.github.rollcall.etcd.SimulatedEtcd;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which keys the containers of one host have in etcd, on simulated time. */
class KeyWriterTest extends SimulatedEtcd {
    private static final String API = "alb/us-east-1/api/";
    private static final String RIVAL = "/lbManager/" + API + "single/i-2:80";

    private KeyWriter writer;

    @BeforeEach
    void createWriter() {
        writer = new KeyWriter(etcd, new KeySettings("/containers", List.of(), TTL, Duration.ofMinutes(1)), () -> {});
    }

    private static Publication announcing(String target) {
        return new SampleContainer("a")
                .port(80, "0.0.0.0", 32768)
                .label("rollcall.announce", target)
                .with("--announce");
    }

    private void publish(Publication... containers) {
        writer.publish(List.of(containers));
        pass(0);
    }

    /** A key without a port has its own lease. */
    @ParameterizedTest
    @ValueSource(strings = {API + "multiple", "elb/us-east-1/web/multiple"})
    void aWithdrawalIsNotInSyncUntilEtcdHasConfirmedIt(String target) {
        Publication web = announcing(target);
        publish(web);
        assertThat(server.content()).containsKey(web.announcements().get(0).key());
        assertThat(writer.publishedNames()).hasSize(1);

        server.refuse("LeaseRevoke", Status.UNAVAILABLE);
        publish(web.withheld("unhealthy"));
        assertThat(writer.notInSyncBecause()).isNotNull();
        publish();
        assertThat(writer.notInSyncBecause())
                .as("after the container has stopped")
                .isNotNull();

        server.recover();
        pass(10);
        assertThat(writer.notInSyncBecause()).isNull();
        assertThat(server.content()).isEmpty();
        assertThat(writer.publishedNames()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"multiple, multiple, true", "multiple, single, false", "single, single, false"})
    void aDeletedKeyReturnsUnlessItWasDeletedInASwitch(String own, String ofOtherHost, boolean returns) {
        Publication web = announcing(API + own);
        String key = web.announcements().get(0).key();
        publish(web);
        server.write("/lbManager/" + API + ofOtherHost + "/i-2:80", "");

        server.delete(key);
        pass(15);
        publish(web);

        assertThat(server.content().containsKey(key)).isEqualTo(returns);
        assertThat(writer.isSuperseded(web, web.announcements().get(0))).isEqualTo(!returns);
        assertThat(server.content())
                .containsKeys(web.portKeys("/containers").keySet().toArray(String[]::new));
    }

    private Publication publishPorts(int count) {
        SampleContainer container = new SampleContainer("a");
        IntStream.range(20_000, 20_000 + count).forEach(port -> container.port(port, "0.0.0.0", port));
        Publication web = container.with("--dns", "example.com");
        publish(web);
        return web;
    }

    @Test
    void theRecordsOfAThousandPortsAreCheckedWithOneRequestAndRestored() {
        List<String> keys = List.copyOf(publishPorts(1_000).dns().keys().keySet());
        int before = server.requests().size();

        pass(11);

        assertThat(server.requests().stream().skip(before)).containsExactly("LeaseKeepAlive", "LeaseTimeToLive");
        server.delete(keys.get(0));
        server.write(keys.get(1), "foreign");
        pass(11);
        assertThat(server.content()).hasSize(3_000).containsKey(keys.get(0)).containsEntry(keys.get(1), "foreign");
    }

    @Test
    void theRecordsAreReadOneByOneIfTheLeaseCannotBeListed() {
        String key = publishPorts(20).dns().keys().keySet().iterator().next();
        server.refuse("LeaseTimeToLive", Status.PERMISSION_DENIED.withDescription("etcdserver: permission denied"));
        server.delete(key);

        pass(11);

        assertThat(server.content()).containsKey(key);
    }

    @Test
    void aDeniedComposeNameAppearsAfterAGrantAndItsWarningEnds() {
        Publication web = new SampleContainer("a")
                .compose("shop", "api")
                .port(80, "0.0.0.0", 32768)
                .with("--dns", "example.com");
        String key = web.dns().projectNames().keySet().iterator().next();
        server.refuseKey(key, Status.PERMISSION_DENIED.withDescription("etcdserver: permission denied"));
        publish(web);
        assertThat(server.content()).isNotEmpty().doesNotContainKey(key);
        assertThat(writer.views().get(0).warnings()).singleElement().asString().contains("may not write");

        server.recover();
        pass(320);

        assertThat(server.content()).containsKey(key);
        assertThat(writer.views().get(0).warnings()).isEmpty();
    }

    private static Publication single(int startedAt) {
        return new SampleContainer("a")
                .port(80, "0.0.0.0", 32768)
                .label("rollcall.announce", API + "single")
                .startedAt(startedAt)
                .with("--announce");
    }

    private boolean isAnnounced(Publication container) {
        return server.content().containsKey(container.announcements().getFirst().key());
    }

    @ParameterizedTest
    @CsvSource({"before, true", "after, false", "never, true"})
    void afterALostLeaseOnlyANewerKeyHasTakenOver(String rivalIsWritten, boolean returns) {
        if (rivalIsWritten.equals("before")) {
            server.write(RIVAL, "");
        }
        publish(single(1));
        assertThat(isAnnounced(single(1))).isTrue();

        server.loseLeases();
        if (rivalIsWritten.equals("after")) {
            server.write(RIVAL, "");
        }
        pass(30);

        assertThat(isAnnounced(single(1))).isEqualTo(returns);
    }

    /** A restored cluster has the ID of the empty one if both have the default token. */
    @ParameterizedTest
    @CsvSource({"true, 2", "true, 3", "false, 3"})
    void aRestoredKeyHasNotTakenOverAfterAnEmptyCluster(boolean ranBeforeTheLoss, long restoredCluster) {
        server.replace(2, 100);
        if (ranBeforeTheLoss) {
            publish(single(1));
        }
        server.loseLeases();
        server.replace(2, 1);
        publish(single(1));
        pass(30);
        assertThat(isAnnounced(single(1))).isTrue();

        server.loseLeases();
        server.replace(restoredCluster, 50);
        server.write(RIVAL, "");
        pass(30);

        assertThat(isAnnounced(single(1))).isTrue();
    }

    @Test
    void aNewerKeyHasTakenOverInAClusterWithLowerRevisions() {
        server.replace(2, 100);
        publish(single(1));
        server.loseLeases();
        server.replace(3, 1);
        pass(30);

        server.loseLeases();
        server.write(RIVAL, "");
        pass(30);

        assertThat(isAnnounced(single(1))).isFalse();
    }

    @Test
    void aRestartOfASupersededContainerTakesTheTrafficWithoutItsEvents() {
        publish(single(1));
        server.write(RIVAL, "");
        server.delete(single(1).announcements().getFirst().key());
        pass(15);

        publish(single(1));
        assertThat(isAnnounced(single(1))).isFalse();
        publish(single(2));
        assertThat(isAnnounced(single(2))).isTrue();
    }

    private void startProcess(Publication container) {
        createWriter();
        AnnouncementJournal journal = AnnouncementJournal.open(etcd, "i-1", "all");
        writer.recordIn(journal, List.of(container));
        writer.restoreSwitches(journal, List.of(container));
        publish(container);
        pass(1);
    }

    /** The simulated time does not pass during {@code close}, so etcd confirms the removal afterwards. */
    private void stopProcess() {
        var _ = writer.close(Duration.ZERO);
        pass(1);
    }

    @ParameterizedTest
    @CsvSource({"1, true, false", "1, false, true", "2, true, true"})
    void theNextProcessTakesTheTrafficOnlyForANewStart(int startedAt, boolean hasRival, boolean isAnnounced) {
        startProcess(single(1));
        stopProcess();
        assertThat(isAnnounced(single(1))).isFalse();
        if (hasRival) {
            server.write(RIVAL, "");
        }

        startProcess(single(startedAt));

        assertThat(isAnnounced(single(startedAt))).isEqualTo(isAnnounced);
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, true"})
    void onlyAKeyThatAnotherMemberHasReplacedStaysGivenUpInTheNextProcess(boolean wasReplaced, boolean returns) {
        startProcess(single(1));
        if (wasReplaced) {
            server.write(RIVAL, "");
        }
        server.delete(single(1).announcements().getFirst().key());
        pass(15);
        assertThat(isAnnounced(single(1))).isFalse();
        stopProcess();
        server.delete(RIVAL);

        startProcess(single(1));

        assertThat(isAnnounced(single(1))).isEqualTo(returns);
    }
}
