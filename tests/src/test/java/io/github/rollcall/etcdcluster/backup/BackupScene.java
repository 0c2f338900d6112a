package io.github.rollcall.etcdcluster.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.etcd.EtcdMaintenance;
import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcdcluster.history.Backup;
import io.github.rollcall.etcdcluster.history.BackupStore.Contents;
import io.github.rollcall.etcdcluster.history.GroupId;
import io.github.rollcall.etcdcluster.history.Groups;
import io.github.rollcall.etcdcluster.history.MemoryStore;
import io.github.rollcall.etcdcluster.history.Provenance;
import io.github.rollcall.etcdcluster.history.Requester;
import io.github.rollcall.etcdcluster.history.Succession;
import io.github.rollcall.etcdcluster.snapshot.Snapshot;
import io.github.rollcall.etcdcluster.snapshot.Snapshot.Quorum;
import io.github.rollcall.etcdcluster.snapshot.TestDatabase;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.function.Predicate;

/** A {@link BackupService} with a store in memory, and members whose snapshots are built without etcd. */
public final class BackupScene {
    private static final Groups NO_GROUPS = new Groups() {
        @Override
        public Succession.Group of(List<EtcdMember> members) {
            return Succession.Group.UNKNOWN;
        }

        @Override
        public Requester requester(String name) {
            return new Requester(GroupId.named(name), Requester.NO_GROUP.neighbors());
        }
    };

    public final Simulation clock = new Simulation();
    public final List<EtcdMember> members = new ArrayList<>(List.of(member(1), member(2)));
    public long clusterId = 7;
    public long revision = 10;
    /** The difference between the clock of the host that takes a backup and {@link #clock}. */
    public Duration skew = Duration.ZERO;
    /** The exit code with which listings fail, or 0. */
    public int listingFailure;
    /** The exit code with which uploads fail, or 0. */
    public int uploadFailure;

    public int listings;
    final List<Snapshot.Origin> uploads = new ArrayList<>();
    /** The member with a CORRUPT alarm, 0 for all members, or -1 for none. */
    int corrupt = -1;
    /** Runs before each snapshot, with the ID of the member. */
    IntConsumer beforeSnapshot = member -> {};

    public final MemoryStore store = new MemoryStore() {
        @Override
        public Contents contents() {
            listings++;
            failIf(listingFailure);
            return super.contents();
        }

        @Override
        public Backup upload(Snapshot snapshot, Provenance provenance) {
            failIf(uploadFailure);
            Snapshot.Origin origin = snapshot.origin();
            assertThat(snapshot.content().file().isOpen()).isTrue();
            uploads.add(origin);
            return add(origin.time(), origin.clusterId(), origin.revision(), provenance);
        }
    };

    private final Path folder;

    public BackupScene(Path folder) {
        this.folder = folder;
        clock.sleep(Duration.ofDays(1));
    }

    /** Returns a started member. Nothing connects to its URLs, whose port is its ID. */
    public static EtcdMember member(int id) {
        return new EtcdMember(
                id, "i-" + id, List.of("http://127.0.1.1:" + id), List.of("http://127.0.0.1:" + id), false);
    }

    public static URI url(int member) {
        return URI.create(member(member).clientUrls().get(0));
    }

    /** Returns a service whose options say to keep the last backups, and no others. */
    public BackupService keeping(int last) {
        return service(new RetentionRule.Given(new Retention(last, 0, 0, 0)));
    }

    BackupService service(RetentionRule rule) {
        return new BackupService(new Members(), store, rule, NO_GROUPS);
    }

    private static void failIf(int exit) {
        if (exit != 0) {
            throw new RollcallException(exit, "the store failed");
        }
    }

    private final class Members extends SnapshotTaker {
        Members() {
            super(new EtcdOptions(), folder);
        }

        @Override
        EtcdMaintenance.Report inspect(List<URI> urls) {
            return new EtcdMaintenance.Report(clusterId, urls.get(0).getPort(), 1, revision, "3.5.30", 1, 1, false);
        }

        @Override
        Snapshot take(List<URI> urls) {
            return snapshot(urls.get(0).getPort(), Quorum.CONFIRMED);
        }

        @Override
        Optional<Snapshot> takeIf(URI url, Predicate<EtcdMaintenance.Report> isWanted) {
            return Optional.of(inspect(List.of(url)))
                    .filter(isWanted)
                    .map(report -> snapshot(url.getPort(), Quorum.UNCONFIRMED));
        }

        private Snapshot snapshot(int member, Quorum quorum) {
            beforeSnapshot.accept(member);
            Instant now = clock.host().instant().plus(skew);
            Snapshot.Origin origin =
                    new Snapshot.Origin(now, clusterId, revision, "3.5.30", quorum, member, List.copyOf(members));
            byte[] database = corrupt < 0 ? TestDatabase.of(revision, 1) : TestDatabase.withAlarm(revision, corrupt);
            try {
                return Snapshot.receive(origin, folder, out -> out.write(TestDatabase.withDigest(database)));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
