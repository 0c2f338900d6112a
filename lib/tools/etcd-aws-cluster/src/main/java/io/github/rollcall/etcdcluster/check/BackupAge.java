package io.github.rollcall.etcdcluster.check;

import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.etcdcluster.history.Backup;
import io.github.rollcall.tool.Durations;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Judges the age of the backup that a restore would use. Pure. */
@NullMarked
final class BackupAge {
    private BackupAge() {}

    /** Returns a warning if there is no backup, or if it is older than the limit. */
    public static Finding of(Optional<Backup> newest, Duration limit, Instant now) {
        if (newest.isEmpty()) {
            return Finding.warning(
                    "there is no backup, so a total loss would create an empty cluster",
                    "check the backup URL, and start etcd-watch or run --backup");
        }
        Duration age = Duration.between(newest.get().time(), now).truncatedTo(ChronoUnit.SECONDS);
        if (age.compareTo(Duration.ofMinutes(-5)) < 0) {
            return Finding.warning(newest.get().key() + " is dated in the future", "check the clocks of the hosts");
        }
        String detail = newest.get().key() + " is " + Durations.format(age.isNegative() ? Duration.ZERO : age) + " old";
        return age.compareTo(limit) <= 0
                ? Finding.ok(detail)
                : Finding.warning(detail, "check that etcd-watch, or the job that runs --backup, is working");
    }
}
