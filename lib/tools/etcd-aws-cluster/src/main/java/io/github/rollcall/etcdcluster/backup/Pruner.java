package io.github.rollcall.etcdcluster.backup;

import io.github.rollcall.etcd.internal.Runbooks;
import io.github.rollcall.etcdcluster.history.Backup;
import io.github.rollcall.etcdcluster.history.Histories;
import io.github.rollcall.etcdcluster.history.History;
import io.github.rollcall.etcdcluster.history.HistoryReader;
import io.github.rollcall.etcdcluster.history.Provenance;
import io.github.rollcall.tool.Log;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Applies the retention policy to one history. Thread-safe. */
@NullMarked
final class Pruner {
    private final HistoryReader reader;
    private final RetentionRule rule;
    private final Log log = Log.of("backup");

    Pruner(HistoryReader reader, RetentionRule rule) {
        this.reader = reader;
        this.rule = rule;
    }

    /** Deletes what a verified backup makes unnecessary. Nothing is deleted unless the store lists that backup as usable. */
    void prune(Backup verified) {
        if (rule.keepsAll()) {
            return;
        }
        Histories store = reader.read();
        Optional<History> history =
                store.of(verified).filter(found -> found.backups().contains(verified));
        for (Backup expired :
                history.map(found -> expired(store, found, verified)).orElse(List.of())) {
            if (reader.store().delete(expired)) {
                log.info("deleted an expired backup", "key", expired.key());
            } else {
                log.debug("kept an object that Rollcall did not write", "key", expired.key());
            }
        }
    }

    /** Returns the backups of a history that expire when a new backup is added to it. */
    List<Backup> expired(Histories store, History history, Backup newest) {
        String policy = rule.policy(history.provenance().retention()).current();
        List<Backup> expired = (policy.isEmpty() ? Retention.DEFAULT : Retention.parse(policy))
                .expired(store, history, newest).stream()
                        .filter(backup -> mayBelongTo(history, backup))
                        .toList();
        if (!policy.isEmpty()) {
            return expired;
        }
        List<Backup> numbered = expired.stream()
                .filter(backup -> reader.provenance(backup).isNumbered())
                .toList();
        if (numbered.size() < expired.size()) {
            log.info(
                    "keeping backups of an earlier version, because the store has no retention policy yet;" + " see "
                            + Runbooks.RETENTION,
                    "backups",
                    expired.size() - numbered.size());
        }
        return numbered;
    }

    /** The reader infers the history of most backups. A deletion needs the backup's own metadata. */
    private boolean mayBelongTo(History history, Backup backup) {
        Provenance own = reader.provenance(backup);
        return !own.isNumbered() || own.history() == history.number();
    }
}
