package io.github.rollcall.etcdcluster.backup;

import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcdcluster.history.GroupId;
import io.github.rollcall.etcdcluster.history.Groups;
import io.github.rollcall.etcdcluster.history.Histories;
import io.github.rollcall.etcdcluster.history.History;
import io.github.rollcall.etcdcluster.history.HistoryReader;
import io.github.rollcall.etcdcluster.history.Provenance;
import io.github.rollcall.etcdcluster.history.Requester;
import io.github.rollcall.etcdcluster.history.RestoreRecord;
import io.github.rollcall.etcdcluster.history.Succession;
import io.github.rollcall.etcdcluster.model.ModelBucket;
import io.github.rollcall.etcdcluster.model.ModelRelease;
import io.github.rollcall.etcdcluster.restore.LoneFounder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Connects the model to this checkout's code. */
public final class ModelProduct implements ModelRelease {
    private static final Set<String> ADDED_IN_050 = Set.of(
            "rollcall-region", "rollcall-account", "rollcall-started", "rollcall-upgraded", "rollcall-watch-retention");

    private final boolean writesAs040;
    private final LoneFounder founder = new LoneFounder();

    private ModelProduct(boolean writesAs040) {
        this.writesAs040 = writesAs040;
    }

    public static ModelRelease current() {
        return new ModelProduct(false);
    }

    /** Returns a stand-in for version 0.4.0, which stores only the entries of that version. It needs no earlier library. */
    public static ModelRelease writingAs040() {
        return new ModelProduct(true);
    }

    @Override
    public List<String> backUp(ModelBucket bucket, Site group, Member member, String name) {
        ModelStore store = new ModelStore(bucket);
        Histories before = new HistoryReader(store).read();
        Provenance provenance = Succession.next(
                before,
                new Succession.Source(member.clusterId(), member.revision(), ModelStore.members(member), true),
                new Succession.Group(id(group), true),
                bucket.now,
                false);
        bucket.put(name, stored(provenance), "");
        return Succession.strangers(before, store.backup(name), provenance).stream()
                .map(History::describe)
                .toList();
    }

    @Override
    public void prune(ModelBucket bucket, String verified) {
        new ModelStore(bucket).keepTwo(verified);
    }

    @Override
    public void recordRestore(ModelBucket bucket, Site group, Member member, String backup) {
        ModelStore store = new ModelStore(bucket);
        HistoryReader reader = new HistoryReader(store);
        Provenance provenance = Succession.restored(
                reader.read(), id(group), store.backup(backup), ModelStore.members(member), bucket.now);
        Optional<String> prefix = Optional.of(bucket.prefix).filter(any -> !writesAs040);
        reader.write(new RestoreRecord(
                member.clusterId(), member.revision(), 0, 1, bucket.now, prefix, Provenance.of(stored(provenance))));
    }

    @Override
    public String restore(ModelBucket bucket, Site group, Set<String> existing) {
        return ModelStore.answer(() -> founder.latest(new ModelStore(bucket), requester(group, existing)));
    }

    @Override
    public List<String> drillAndCheck(ModelBucket bucket, Site group, Set<String> existing) {
        ModelStore store = new ModelStore(bucket);
        Requester requester = requester(group, existing);
        BackupService service = new BackupService(null, store, new RetentionRule.RecordedOnly(), new Groups() {
            @Override
            public Succession.Group of(List<EtcdMember> members) {
                throw new UnsupportedOperationException();
            }

            @Override
            public Requester requester(String name) {
                return requester;
            }
        });
        Optional<String> name = Optional.of(group.name());
        return List.of(
                ModelStore.answer(() -> service.resolve("latest", name)),
                ModelStore.answer(() -> service.latest(name).orElseThrow()));
    }

    private Requester requester(Site group, Set<String> existing) {
        return new Requester(
                id(group),
                name -> existing.contains(name) ? Requester.GroupState.HAS_INSTANCES : Requester.GroupState.DELETED);
    }

    private GroupId id(Site group) {
        return writesAs040 ? GroupId.named(group.name()) : new GroupId(group.name(), group.region(), group.account());
    }

    private Map<String, String> stored(Provenance provenance) {
        Map<String, String> metadata = new HashMap<>(provenance.toMetadata());
        if (writesAs040) {
            metadata.keySet().removeAll(ADDED_IN_050);
        }
        return metadata;
    }
}
