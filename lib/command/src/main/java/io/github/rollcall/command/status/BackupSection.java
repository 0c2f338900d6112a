package io.github.rollcall.command.status;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.command.status.StatusSection.Remark;
import io.github.rollcall.etcdcluster.backup.BackupListing;
import io.github.rollcall.etcdcluster.backup.BackupOptions;
import io.github.rollcall.etcdcluster.check.BackupRows;
import io.github.rollcall.etcdcluster.history.Backup;
import io.github.rollcall.etcdcluster.history.BackupStore;
import io.github.rollcall.tool.internal.Age;
import io.github.rollcall.tool.internal.Timeline;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Reports the backup that a restore would use, by the rule of {@code etcd-aws-cluster --check}. */
@NullMarked
final class BackupSection {
    private BackupSection() {}

    static StatusSection read(StatusOptions options, AwsClients aws) {
        BackupOptions backups = options.backups();
        BackupStore store = backups.store(aws).orElseThrow();
        Optional<Backup> newest =
                backups.service(store, options.etcd(), aws, null).latest(Optional.empty());
        Finding finding = BackupRows.newest(newest, BackupRows.OLD);
        StatusSection section = new StatusSection(StatusSubject.BACKUPS);
        if (finding.result() != Finding.Result.OK) {
            section.problems.add(new Remark(store.url(), Optional.empty(), finding.detail() + "; " + finding.remedy()));
        }
        newest.ifPresent(backup -> section.rows.add(BackupListing.fieldsOf(backup)));
        section.summarize(newest.map(backup -> "the newest is "
                                + Age.of(backup.time(), Timeline.system().instant())
                                        .text() + " old")
                        .orElse("none")
                + " in " + store.url());
        return section;
    }
}
