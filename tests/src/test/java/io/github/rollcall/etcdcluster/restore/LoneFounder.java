package io.github.rollcall.etcdcluster.restore;

import io.github.rollcall.etcdcluster.ClusterScene;
import io.github.rollcall.etcdcluster.decide.StartRules;
import io.github.rollcall.etcdcluster.history.Backup;
import io.github.rollcall.etcdcluster.history.BackupStore;
import io.github.rollcall.etcdcluster.history.Provenance;
import io.github.rollcall.etcdcluster.history.Requester;
import io.github.rollcall.etcdcluster.node.RestoreChoice;
import io.github.rollcall.etcdcluster.observe.ClusterView;
import io.github.rollcall.etcdcluster.observe.Decision;
import io.github.rollcall.etcdcluster.observe.Origin;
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
