package io.github.rollcall.etcdcluster.backup;

import io.github.rollcall.etcdcluster.backup.internal.history.Histories;
import io.github.rollcall.etcdcluster.backup.internal.history.History;
import io.github.rollcall.etcdcluster.backup.internal.history.HistoryReader;
import io.github.rollcall.etcdcluster.backup.internal.history.Latest;
import io.github.rollcall.etcdcluster.backup.internal.history.Provenance;
import io.github.rollcall.etcdcluster.backup.internal.history.RestoreRecord;
import io.github.rollcall.etcdcluster.backup.internal.history.Succession;
import io.github.rollcall.etcdcluster.model.ModelBucket;
import io.github.rollcall.etcdcluster.model.ModelRelease;
import java.util.List;
import java.util.Set;

/** Connects the model to the library of version 0.4.0, against which {@code ReleaseModelTest} compiles this file. */
public final class Model040 implements ModelRelease {
    @Override
    public List<String> backUp(ModelBucket bucket, Site group, Member member, String name) {
        Histories before = new HistoryReader(new ModelStore(bucket)).read();
        Provenance provenance = Succession.next(
                before,
                new Succession.Source(member.clusterId(), member.revision(), ModelStore.members(member), true),
                new Succession.Group(group.name(), true),
                false);
        bucket.put(name, provenance.toMetadata(), "");
        return Succession.strangers(before, provenance, member.clusterId()).stream()
                .map(History::describe)
                .toList();
    }

    @Override
    public void prune(ModelBucket bucket, String verified) {
        new ModelStore(bucket).keepTwo(verified);
    }

    @Override
    public void recordRestore(ModelBucket bucket, Site group, Member member, String backup) {
        HistoryReader reader = new HistoryReader(new ModelStore(bucket));
        long number = reader.read().highestNumber() + 1;
        Provenance provenance = new Provenance(
                group.name(), number, number, bucket.prefix + backup, ModelStore.members(member), "", false);
        reader.write(new RestoreRecord(member.clusterId(), member.revision(), 0, 1, bucket.now, provenance));
    }

    @Override
    public String restore(ModelBucket bucket, Site group, Set<String> existing) {
        ModelStore store = new ModelStore(bucket);
        Histories histories = new HistoryReader(store).read();
        return ModelStore.answer(() ->
                Latest.of(histories, store, group.name(), existing::contains).orElseThrow());
    }

    /** In this version, both commands took every other group for deleted. */
    @Override
    public List<String> drillAndCheck(ModelBucket bucket, Site group, Set<String> existing) {
        return List.of(restore(bucket, group, Set.of()));
    }
}
