package io.github.rollcall.etcdcluster;

import io.github.rollcall.etcdcluster.backup.Backup;
import io.github.rollcall.etcdcluster.backup.BackupStore;
import io.github.rollcall.etcdcluster.backup.internal.history.Provenance;
import io.github.rollcall.etcdcluster.backup.internal.history.Requester;
import io.github.rollcall.etcdcluster.internal.start.Decision;
import io.github.rollcall.etcdcluster.internal.start.Origin;
import io.github.rollcall.etcdcluster.internal.start.RestoreChoice;
import java.util.Optional;

/** The only instance of a group, which has no data and starts with {@code --restore latest}. No former member responds. */
public final class LoneFounder extends ClusterScene {
    record NothingOutside(Requester requester) implements OriginChooser.Surroundings {
        @Override
        public Optional<String> survivor(ClusterView view, long clusterId, Provenance provenance) {
            return Optional.empty();
        }
    }

    public LoneFounder() {
        group(A);
        desired = 1;
    }

    /** Returns the backup that the instance would restore, or throws the failure that it would report. */
    public Backup latest(BackupStore store, Requester requester) {
        OriginChooser chooser = new OriginChooser(
                store, new RestoreChoice.Latest(), backup -> 0, new NothingOutside(requester), () -> 0);
        Origin origin = chooser.fresh(view(A));
        if (origin instanceof Origin.FromBackup restore) {
            return restore.backup();
        }
        throw ((Decision.Halt) StartRules.decide(view(A).withOrigin(origin))).failure();
    }
}
