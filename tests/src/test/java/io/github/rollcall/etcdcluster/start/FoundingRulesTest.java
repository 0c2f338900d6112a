package io.github.rollcall.etcdcluster.start;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdMembership;
import io.github.rollcall.etcd.internal.Runbooks;
import io.github.rollcall.etcdcluster.ClusterScene;
import io.github.rollcall.etcdcluster.group.ScalingGroup;
import io.github.rollcall.etcdcluster.history.Backup;
import io.github.rollcall.etcdcluster.history.GroupId;
import io.github.rollcall.etcdcluster.history.HistoryReader;
import io.github.rollcall.etcdcluster.history.MemoryStore;
import io.github.rollcall.etcdcluster.history.Provenance;
import io.github.rollcall.etcdcluster.history.Succession;
import io.github.rollcall.etcdcluster.node.RestoreChoice;
import io.github.rollcall.etcdcluster.node.RestoreCommand;
import io.github.rollcall.etcdcluster.observe.ClusterObserver;
import io.github.rollcall.etcdcluster.observe.ClusterView;
import io.github.rollcall.etcdcluster.observe.Decision;
import io.github.rollcall.etcdcluster.observe.ObservationAge;
import io.github.rollcall.etcdcluster.observe.Origin;
import io.github.rollcall.etcdcluster.probe.BootstrapOffer;
import io.github.rollcall.etcdcluster.probe.ProbeResult.PortState;
import io.github.rollcall.etcdcluster.restore.FormerCluster;
import io.github.rollcall.etcdcluster.restore.OriginChooser;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the founders' handshake, and what keeps them from creating a second cluster. */
class FoundingRulesTest extends ClusterScene {
    private static final Instant TAKEN = Instant.parse("2020-01-01T00:00:00Z");

    private final Simulation clock = new Simulation();
    private final MemoryStore store = new MemoryStore();
    private final int peerPort = Ports.next();
    private ClusterObserver observer;
    private OriginChooser chooser;
    private Bootstrap bootstrap;
    private long bump = RestoreCommand.REVISION_BUMP;

    @BeforeEach
    void startFounder() {
        options("--data-dir", "data", "--peer-port", "" + peerPort);
        clock.sleep(Duration.ofHours(1));
        group(A, B, C);
        restore("latest");
    }

    @AfterEach
    void close() {
        bootstrap.close();
    }

    private void restore(String choice) {
        observer = scriptedObserver();
        chooser = new OriginChooser(
                store, RestoreChoice.of(choice), backup -> bump, new FormerCluster(observer), clock::nanoTime);
        bootstrap = new Bootstrap(observer, chooser, clock.shutdown());
    }

    /** Observes until there is a view to decide on. */
    private ClusterView prepared() {
        return Stream.generate(() -> bootstrap.prepare(bootstrap.observe(view(A))))
                .limit(3)
                .flatMap(Optional::stream)
                .findFirst()
                .orElseThrow();
    }

    private BootstrapOffer published() throws IOException {
        try (InputStream in =
                URI.create(view(A).peerUrl() + BootstrapOffer.PATH).toURL().openStream()) {
            return BootstrapOffer.of(new String(in.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    private Backup backupOf(String group, long clusterId, EtcdMember... members) {
        Succession.Source source = new Succession.Source(clusterId, 50, List.of(members), true);
        Succession.Group owner = new Succession.Group(GroupId.named(group), true);
        return store.add(
                TAKEN, clusterId, 50, Succession.next(new HistoryReader(store).read(), source, owner, TAKEN, false));
    }

    @Test
    void aFounderPublishesNoListBeforeItHasReadTheStore() throws IOException {
        assertThat(bootstrap.prepare(bootstrap.observe(view(A)))).isEmpty();
        assertThat(published().list()).isNull();
        assertThat(published().describe()).contains("backups");
        String list = prepared().firstList();
        assertThat(published()).isEqualTo(new BootstrapOffer(list, TOKEN, false));
        bootstrap.close();
        assertThatThrownBy(this::published).isInstanceOf(IOException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"data", "cluster"})
    void theOfferEndsIfThereIsNothingToFound(String found) {
        prepared();
        if (found.equals("data")) {
            dataOf(1);
        } else {
            members(started(2, B));
            servingAt(B, 2);
        }
        assertThat(bootstrap.prepare(bootstrap.observe(view(A)))).isPresent();
        assertThatThrownBy(this::published).isInstanceOf(IOException.class);
    }

    @Test
    void theStoreIsNotReadWhileAMemberWithoutQuorumResponds() {
        members(started(2, B));
        portsOf(C, PortState.REFUSED, PortState.REFUSED);
        memberAt(B, null, membership());
        assertThat(prepared().origin()).isInstanceOf(Origin.Blocked.class);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "has decided, true, 0",
        "is undecided, true, 5",
        "objects, false, 1",
        "has no list, true, 5",
        "is no founder, true, 0"
    })
    void aDecisionStandsUnlessAFounderObjects(String other, boolean agrees, int seconds) throws IOException {
        ClusterView first = prepared();
        node(D, "Standby", "running");
        String list = first.firstList();
        switch (other) {
            case "has decided", "is undecided" ->
                noData(B, new BootstrapOffer(list, TOKEN, other.equals("has decided")));
            case "has no list" -> noData(B, new BootstrapOffer(null, TOKEN, false));
            default -> noData(other.equals("objects") ? B : D, new BootstrapOffer(list, "another", true));
        }
        assertThat(bootstrap.agree(prepared(), list)).isEqualTo(agrees);
        assertThat(clock.elapsed()).hasSeconds(3600 + seconds);
        assertThat(published().decided()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"i-1, true", "old-i-2, true", "i-2, false", "i, false"})
    void aFounderIsFoundByItsWholeName(String name, boolean isFounder) {
        assertThat(Bootstrap.isFounder(name, "i-1=http://10.0.0.1:2380,old-i-2=http://10.0.0.2:2380"))
                .isEqualTo(isFounder);
    }

    @Test
    void anUnpublishedListIsNotAgreedAndTheGroupIsReadAgain() {
        ScalingGroup before = observer.groups().read();
        assertThat(bootstrap.agree(prepared(), list(A, B))).isFalse();
        assertThat(observer.groups().read()).isNotSameAs(before);
    }

    @Test
    void aFounderWhosePeerPortIsTakenStillReadsTheStore() throws IOException {
        HttpServer other = peerPort(address(A), peerPort, "7", "[]");
        try {
            assertThat(prepared().origin()).isEqualTo(new Origin.Empty());
        } finally {
            other.stop(0);
        }
    }

    @Test
    void aFollowerNeedsTwoEqualObservationsInOneAttempt() {
        List<EtcdMember> founders = Stream.of(A, B)
                .map(id -> List.of(options.urls("http", "http").peer(address(id))))
                .map(urls -> new EtcdMember(EtcdMembership.foundingId(urls, TOKEN), "", urls, List.of(), false))
                .toList();
        memberAt(
                B,
                null,
                new EtcdMembership(
                        EtcdMembership.clusterId(
                                founders.stream().map(EtcdMember::id).toList()),
                        founders));
        String list = prepared().followedList();
        assertThat(list).contains(A, B).doesNotContain(C);
        assertThat(bootstrap.agree(prepared(), list)).isFalse();
        bootstrap.beginAttempt();
        assertThat(bootstrap.agree(prepared(), list)).isFalse();
        assertThat(bootstrap.agree(prepared(), list)).isTrue();
    }

    @Test
    void onlyARefusalAboutBackupsIsPublishedForAWhile() {
        restore(null);
        bootstrap.linger();
        prepared();
        bootstrap.linger();
        assertThat(clock.sleeps()).isEmpty();
        backupOf("etcd", 7);
        chooser.fresh(view(A));
        bootstrap.linger();
        assertThat(clock.sleeps()).hasSize(1);
    }

    @Test
    void aListingIsReusedForFourSeconds() {
        assertThat(chooser.recent(view(A))).isEqualTo(new Origin.Empty());
        Backup backup = backupOf("etcd", 7);
        clock.sleep(Duration.ofSeconds(3));
        assertThat(chooser.recent(view(A))).isEqualTo(new Origin.Empty());
        clock.sleep(Duration.ofSeconds(1));
        assertThat(chooser.recent(view(A))).isEqualTo(new Origin.FromBackup(backup, bump, 1));
    }

    @Test
    void aNamedBackupIsRestoredOrElseNothingIsFounded() {
        Backup backup = backupOf("etcd", 7);
        bump = 0;
        restore(backup.key());
        assertThat(chooser.fresh(view(A))).isEqualTo(new Origin.FromBackup(backup, 0, 1));
        restore("etcd/missing.db");
        assertThat(chooser.fresh(view(A)))
                .isInstanceOf(Origin.Blocked.class)
                .asString()
                .contains("missing.db");
    }

    @ParameterizedTest(name = "{0} of cluster {1}")
    @CsvSource({"etcd, 7, true", "moved, 7, true", "etcd, 8, false"})
    void aRestoreByKeyNamesANewerBackupOfItsCluster(String group, long clusterId, boolean warns) {
        Backup named = backupOf("etcd", 7);
        Backup newer = backupOf(group, clusterId);
        restore(named.key());
        String log = InProcess.logOf(() -> chooser.fresh(view(A)));
        assertThat(chooser.current()).isEqualTo(new Origin.FromBackup(named, bump, 1));
        assertThat(log.contains(newer.key())).as(log).isEqualTo(warns);

        restore(newer.key());
        assertThat(InProcess.logOf(() -> chooser.fresh(view(A)))).isEmpty();
    }

    /** An earlier backup with a higher revision is from a cluster that was founded again with the same ID. */
    @ParameterizedTest(name = "taken {0} seconds later")
    @CsvSource({"60, true", "-60, false"})
    void aRestoreByKeyNamesANewerBackupFromAMergedStore(int seconds, boolean warns) {
        backupOf("etcd", 6);
        Backup named = backupOf("etcd", 7);
        Instant time = TAKEN.plusSeconds(seconds);
        Succession.Source source = new Succession.Source(7, 60, List.of(), true);
        Succession.Group owner = new Succession.Group(GroupId.named("etcd"), true);
        Backup merged = store.add(
                time, 7, 60, Succession.next(new HistoryReader(new MemoryStore()).read(), source, owner, time, false));

        restore(named.key());

        String log = InProcess.logOf(() -> chooser.fresh(view(A)));
        assertThat(log.contains(merged.key())).as(log).isEqualTo(warns);
    }

    @ParameterizedTest
    @ValueSource(strings = {"production", "etcd"})
    void aSurvivingMemberLeadsToTheRunbookAndNotAroundTheRefusal(String group) {
        node(D, null, "running");
        Backup copy = backupOf(group, 7, started(4, D));
        restore(copy.key());
        ClusterView view = view(A);
        leaderlessAt(D, 4);
        String refusal = chooser.fresh(view).toString();
        assertThat(refusal)
                .contains("a second cluster", Runbooks.FAILED_RESTORE)
                .doesNotContain("--restore s3://");
    }

    @Test
    void aRestoreIsRecordedOnceAndTheNextGetsAnotherId() {
        backupOf("etcd", 7);
        Origin.FromBackup origin = (Origin.FromBackup) chooser.fresh(view(A));
        ClusterView view = view(A).withOrigin(origin);
        Decision.Restore restore = new Decision.Restore("", view.firstList(), origin);
        chooser.recordRestore(view, restore, 50 + origin.bump());
        assertThat(chooser.fresh(view(A)).token(TOKEN)).isNotEqualTo(origin.token(TOKEN));
        chooser.recordRestore(view, restore, 50 + origin.bump());
        assertThat(store.contents().records()).hasSize(1);
    }

    @ParameterizedTest(name = "{0} member of {1}: {2}, {3}")
    @CsvSource({
        "i-0000000d, etcd,  running,    responds,        still responds",
        "i-0000000d, etcd,  terminated, responds,        still responds",
        "i-0000000d, etcd,  running,    another cluster,",
        "i-0000000d, etcd,  running,    OPEN,            accepts connections",
        "i-0000000d, etcd,  terminated, OPEN,",
        "host-d,     etcd,  terminated, OPEN,            accepts connections",
        "i-0000000d, etcd,  running,    SILENT,          is unreachable",
        "i-0000000d, etcd,  stopped,    SILENT,",
        "i-0000000d, other, running,    SILENT,",
        "i-0000000d, etcd,  running,    REFUSED,",
        "i-0000000b, etcd,  running,    OPEN,"
    })
    void aMemberOutsideTheGroupMayStillServe(String name, String group, String state, String ports, String evidence) {
        options("--data-dir", "data");
        node(D, null, state);
        notListeningAt(B);
        ClusterView view = view(A);
        switch (ports) {
            case "responds" -> leaderlessAt(name, 4);
            case "another cluster" -> anotherClusterAt(name, true);
            default -> portsOf(name, PortState.valueOf(ports), PortState.valueOf(ports));
        }
        Provenance provenance = Provenance.unnumbered(GroupId.named(group), List.of(started(4, name)), false);
        assertThat(new FormerCluster(scriptedObserver())
                        .survivor(view, 7, provenance)
                        .orElse(null))
                .satisfies(found -> {
                    if (evidence == null) {
                        assertThat(found).isNull();
                    } else {
                        assertThat(found).contains(name, evidence);
                    }
                });
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"running, true", "terminated, false"})
    void onlyAMemberThatIsGoneIsNotProbedAgain(String state, boolean isProbed) {
        node(D, null, state);
        backupOf("etcd", 7, started(4, D));
        chooser.fresh(view(A));
        probed.clear();
        assertThat(chooser.fresh(view(A))).isInstanceOf(Origin.FromBackup.class);
        assertThat(probed.contains(D)).isEqualTo(isProbed);
    }

    @ParameterizedTest(name = "{0} of {1}")
    @CsvSource({"latest, etcd, true", "key, etcd, true", "older key, etcd, true", "key, other, false"})
    void aSurvivorBlocksEveryRestoreExceptACopy(String choice, String group, boolean isBlocked) {
        node(D, null, "running");
        Backup older = backupOf(group, 6);
        Backup newest = backupOf(group, 7, started(4, D));
        if (!isBlocked) {
            store.moveOutside(newest);
        }
        restore(choice.equals("latest") ? choice : (choice.equals("key") ? newest : older).key());
        ClusterView view = view(A);
        leaderlessAt(D, 4);
        String log = InProcess.logOf(() -> chooser.fresh(view));
        assertThat(chooser.current()).isInstanceOf(isBlocked ? Origin.Blocked.class : Origin.FromBackup.class);
        assertThat(log.contains("a copy")).isEqualTo(!isBlocked);
    }

    @Test
    void anObservationIsUsableForOneMinute() {
        ObservationAge age = new ObservationAge(clock::nanoTime);
        clock.sleep(Duration.ofSeconds(60));
        age.check();
        clock.sleep(Duration.ofSeconds(1));
        assertThatThrownBy(age::check).isInstanceOf(RollcallException.class);
        age.reset();
        age.check();
    }

    @ParameterizedTest(name = "can bump: {0}")
    @ValueSource(booleans = {true, false})
    void aKilledFounderRestoresAgainWhatTheRecordSays(boolean canBump) {
        Backup backup = backupOf("etcd", 7);
        bump = canBump ? bump : 0;
        Origin.FromBackup origin = new Origin.FromBackup(backup, 7 * bump, 9);
        chooser.fresh(view(A));
        chooser.recordRestore(view(A).withOrigin(origin), new Decision.Restore("", list(A, B, C), origin), 50);
        memberAt(B, null, firstMembers(origin.token(TOKEN), A, B, C));
        assertThat(chooser.fresh(view(A))).isEqualTo(origin);
        restore(backup.key());
        assertThat(chooser.fresh(view(A))).isEqualTo(origin);
        bump = RestoreCommand.REVISION_BUMP - bump;
        assertThat(chooser.fresh(view(A)))
                .as("another version of etcd")
                .isEqualTo(new Origin.FromBackup(backup, bump, 1));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"1499999999, 1", "1500000000, 2"})
    void theBumpEndsHalfABillionAboveEveryKnownRevision(long highest, int billions) {
        Backup backup = store.add(TAKEN, 7, 1_000_000_000, Provenance.NONE);
        store.add(TAKEN, 8, highest, Provenance.NONE);
        restore(backup.key());
        assertThat(chooser.fresh(view(A))).isEqualTo(new Origin.FromBackup(backup, billions * bump, 1));
    }
}
