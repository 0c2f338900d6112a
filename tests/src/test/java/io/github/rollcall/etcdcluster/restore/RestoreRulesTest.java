package io.github.rollcall.etcdcluster.restore;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdMembership;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcdcluster.ClusterScene;
import io.github.rollcall.etcdcluster.decide.StartRules;
import io.github.rollcall.etcdcluster.group.ScalingGroupReader;
import io.github.rollcall.etcdcluster.group.ScalingGroupReaderTest;
import io.github.rollcall.etcdcluster.history.Backup;
import io.github.rollcall.etcdcluster.history.MemoryStore;
import io.github.rollcall.etcdcluster.history.Requester;
import io.github.rollcall.etcdcluster.node.RestoreChoice;
import io.github.rollcall.etcdcluster.node.RestoreCommand;
import io.github.rollcall.etcdcluster.observe.ClusterObserver;
import io.github.rollcall.etcdcluster.observe.ClusterView;
import io.github.rollcall.etcdcluster.observe.Decision;
import io.github.rollcall.etcdcluster.observe.Decision.Verdict;
import io.github.rollcall.etcdcluster.observe.DecisionLog;
import io.github.rollcall.etcdcluster.observe.Origin;
import io.github.rollcall.etcdcluster.probe.BootstrapOffer;
import io.github.rollcall.etcdcluster.probe.Prober;
import io.github.rollcall.etcdcluster.start.Bootstrap;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.harness.Simulation;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** How founders choose a backup and agree on it. */
public class RestoreRulesTest extends ClusterScene {
    private static final String ALL = list(A, B, C);
    private static final long BUMP = RestoreCommand.REVISION_BUMP;
    private static final Backup OLD = backup("0000000000000001");
    private static final Backup NEW = backup("0000000000000002");

    private final List<Backup> stored = new ArrayList<>(List.of(NEW, OLD));
    private final Simulation clock = new Simulation();
    private String restore = "latest";

    /** The fields that version 0.2.0 reads and writes with Gson. */
    private record FormerOffer(String initialCluster, String token, boolean decided) {}

    @Test
    void foundersWithTheSameBackupAndBumpRestoreIt() {
        othersOffer(token(NEW, BUMP));

        decides(Verdict.RESTORE);
        assertThat(((Decision.Restore) decision()).origin().backup()).isEqualTo(NEW);
    }

    @Test
    void aBackupThatIsDatedInTheFutureIsNotTheLatest() {
        Instant future = Instant.now().plusSeconds(86_400);
        stored.add(0, new Backup("etcd/future.db", future, 7, 1, "3.5.16", "0000000000000003", 20_512));
        group(A);

        assertThat(chooser().fresh(view(A)))
                .isInstanceOf(Origin.Blocked.class)
                .asString()
                .contains("dated in the future");
    }

    @Test
    void ofSimultaneousBackupsTheHighestRevisionIsTheLatest() {
        Backup behind = new Backup("etcd/b_noquorum.db", Instant.ofEpochSecond(1000), 7, 90, "3.5.16", "04", 20_512);
        Backup foreign = new Backup("etcd/foreign.db", Instant.ofEpochSecond(999), 8, 500, "3.5.16", "05", 20_512);
        Backup ahead = new Backup("etcd/a_noquorum.db", Instant.ofEpochSecond(998), 7, 100, "3.5.16", "06", 20_512);
        Backup beforeReset = new Backup("etcd/reset.db", Instant.ofEpochSecond(600), 7, 900, "3.5.16", "07", 20_512);
        stored.addAll(0, List.of(behind, foreign, ahead, beforeReset));
        group(A);

        assertThat(chooser().fresh(view(A))).isEqualTo(new Origin.FromBackup(ahead, BUMP, 1));

        // A cluster that is created again at the same addresses has the same ID, and starts at a low revision.
        Backup confirmed = new Backup("etcd/confirmed.db", Instant.ofEpochSecond(1001), 7, 2, "3.5.16", "08", 20_512);
        stored.add(0, confirmed);

        assertThat(chooser().fresh(view(A))).isEqualTo(new Origin.FromBackup(confirmed, BUMP, 1));

        Backup last = new Backup("etcd/c_noquorum.db", Instant.ofEpochSecond(1002), 7, 50, "3.5.16", "09", 20_512);
        stored.add(0, last);

        assertThat(chooser().fresh(view(A))).isEqualTo(new Origin.FromBackup(last, BUMP, 1));
    }

    @Test
    void anotherBackupOrBumpOrAnEmptyClusterIsAnObjection() {
        for (String token : List.of(token(OLD, BUMP), token(NEW, 0), TOKEN)) {
            clear();
            othersOffer(token);

            waits("would start another cluster");
        }
    }

    /** etcd 3.4 and 3.5 list restored members without names, and do not accept a member with the state "existing" yet. */
    @Test
    void aRestoredFounderWithoutNamesIsFollowedNotJoined() {
        group(A, B);
        asked.add(address(C));
        EtcdMembership founders = firstMembers(token(NEW, BUMP), A, B, C);
        List<EtcdMember> unnamed = founders.members().stream()
                .map(m -> unstartedAt(m.id(), m.peerUrls().get(0)))
                .toList();
        memberAt(B, null, new EtcdMembership(founders.clusterId(), unnamed));

        // The instance of the third founder is terminated.
        assertThat(((Decision.Restore) decision()).initialCluster())
                .isEqualTo(list(A, B) + ",member-" + unnamed.get(2).hexId() + "=" + url(C));

        restore = "never";
        waits(B + " started a cluster with another token or backup");
    }

    @Test
    void aFollowerRestoresWhatTheStartedFounderRestored() {
        group(A, B, C);
        memberAt(B, null, firstMembers(token(OLD, BUMP), A, B, C));
        noData(C, new BootstrapOffer(null, TOKEN, false));

        assertThat(((Decision.Restore) decision()).origin().backup()).isEqualTo(OLD);

        restore = NEW.key();
        waits(B + " started a cluster with another token or backup");
        restore = "never";
        waits("has no quorum");
    }

    @Test
    void aNodeThatWouldRestoreDoesNotFollowAnEmptyCluster() {
        group(A, B, C);
        bootstrappingAt(B, A, B, C);
        noDataAt(C, A, B, C);

        waits(B + " started a cluster with another token or backup");
    }

    @Test
    void theChoiceIsRequestedOnlyWhenNoInstanceHasData() {
        restore = null;
        group(A, B, C);
        noDataAt(B, A, B, C);
        notListeningAt(C);
        waits(C + " (InService/running) has not reported");

        probes.remove(1);
        noData(C, new BootstrapOffer(null, TOKEN, false, "needs --restore"));
        refuses("the newest is " + NEW.describe());
    }

    /** The last member of the old cluster uploads a final backup just before its instance is gone. */
    @Test
    void aBackupThatAppearsBeforeTheDecisionIsNotMissed() {
        options("--data-dir", "data", "--client-port", "" + Ports.next(), "--peer-port", "" + Ports.next());
        stored.clear();
        ScalingGroupReader groups = new ScalingGroupReader(
                ScalingGroupReaderTest.Scaling::new,
                () -> new ScalingGroupReaderTest.Ec2(id -> "127.0.0.1"),
                "etcd",
                null,
                clock::nanoTime);
        InstanceIdentity me = new InstanceIdentity(A, "127.0.0.1", "us-east-1", null);
        OriginChooser chooser = chooser();
        try (Prober prober = options.prober(new EtcdOptions())) {
            ClusterObserver observer = new ClusterObserver(
                    options, List.of(), me, groups, prober, ClusterObserver.Purpose.START, new DecisionLog(A));
            Bootstrap bootstrap = new Bootstrap(observer, chooser, clock.shutdown());
            assertThat(bootstrap.prepare(bootstrap.observe(observer.unprobed())))
                    .isEmpty();
            ClusterView view =
                    bootstrap.prepare(bootstrap.observe(observer.unprobed())).orElseThrow();
            assertThat(bootstrap.agree(view, view.firstList())).isTrue();

            stored.add(NEW);

            assertThat(bootstrap.agree(view, view.firstList())).isFalse();
            assertThat(chooser.current()).isEqualTo(new Origin.FromBackup(NEW, BUMP, 1));
        }
    }

    @Test
    void theOfferIsCompatibleWithVersion020() {
        Gson gson = new Gson();
        String restoring = new BootstrapOffer(ALL, token(NEW, BUMP), true).toJson();
        String blocked = new BootstrapOffer(null, TOKEN, false, "needs --restore").toJson();

        assertThat(gson.fromJson(restoring, FormerOffer.class)).isEqualTo(new FormerOffer(ALL, token(NEW, BUMP), true));
        assertThat(gson.fromJson(blocked, FormerOffer.class)).isEqualTo(new FormerOffer(null, TOKEN, false));
        assertThat(BootstrapOffer.of(gson.toJson(new FormerOffer(ALL, TOKEN, true))))
                .isEqualTo(new BootstrapOffer(ALL, TOKEN, true));
        assertThat(BootstrapOffer.of(gson.toJson(new FormerOffer(null, TOKEN, false))))
                .isEqualTo(new BootstrapOffer(null, TOKEN, false));
    }

    @Override
    public Decision decision() {
        return StartRules.decide(view(A).withOrigin(chooser().fresh(view(A))));
    }

    private OriginChooser chooser() {
        return new OriginChooser(
                new Listing(),
                RestoreChoice.of(restore),
                backup -> BUMP,
                new LoneFounder.NothingOutside(Requester.NO_GROUP),
                clock::nanoTime);
    }

    private void othersOffer(String token) {
        group(A, B, C);
        noData(B, new BootstrapOffer(ALL, token, false));
        noData(C, new BootstrapOffer(ALL, token, false));
    }

    private static String token(Backup backup, long bump) {
        return new Origin.FromBackup(backup, bump, 1).token(TOKEN);
    }

    public static Backup backup(String digest) {
        return new Backup("etcd/" + digest + ".db", Instant.EPOCH, 7, 42, "3.5.16", digest, 20_512);
    }

    /** A store whose backups have no provenance, and were uploaded in the order of their names. */
    private final class Listing extends MemoryStore {
        @Override
        public List<Backup> list() {
            return List.copyOf(stored);
        }

        @Override
        public Contents contents() {
            return new Contents(
                    stored.stream().sorted(Backup.NEWEST_FIRST.reversed()).toList(), List.of(), List.of());
        }

        @Override
        public Optional<Description> describe(Backup backup) {
            return Optional.of(Description.NONE);
        }
    }
}
