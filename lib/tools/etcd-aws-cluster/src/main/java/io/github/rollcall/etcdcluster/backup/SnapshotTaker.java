package io.github.rollcall.etcdcluster.backup;

import io.github.rollcall.aws.internal.s3.FileRange;
import io.github.rollcall.etcd.EtcdMaintenance;
import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdMembership;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcdcluster.snapshot.BackupProgress;
import io.github.rollcall.etcdcluster.snapshot.DatabaseCheck;
import io.github.rollcall.etcdcluster.snapshot.Sizes;
import io.github.rollcall.etcdcluster.snapshot.Snapshot;
import io.github.rollcall.etcdcluster.snapshot.Snapshot.Quorum;
import io.github.rollcall.etcdcluster.snapshot.SnapshotDigest;
import io.github.rollcall.etcdcluster.snapshot.SpaceNeeded;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/** Takes a verified snapshot from a member that is part of a quorum. Thread-safe. */
@NullMarked
class SnapshotTaker {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final EtcdOptions etcd;
    private final Path directory;
    private final long reserve;

    SnapshotTaker(EtcdOptions etcd, Path directory) {
        this(etcd, directory, SpaceNeeded.RESERVE);
    }

    private SnapshotTaker(EtcdOptions etcd, Path directory, long reserve) {
        this.etcd = etcd;
        this.directory = directory;
        this.reserve = reserve;
    }

    /** Returns a taker that may use all free space of the directory. */
    SnapshotTaker withoutReserve() {
        return new SnapshotTaker(etcd, directory, 0);
    }

    /** Takes the snapshot from the first of the members that can provide one. */
    Snapshot take(List<URI> members) {
        return fromFirst(
                members, member -> receive(member, member.report(), member.confirmedRevision(), Quorum.CONFIRMED));
    }

    /** Takes a snapshot without checking for a quorum, provided that the member's state passes the test. */
    Optional<Snapshot> takeIf(URI url, Predicate<EtcdMaintenance.Report> isWanted) {
        return fromFirst(
                List.of(url),
                member -> Optional.of(member.report())
                        .filter(isWanted)
                        .map(report -> receive(member, report, report.revision(), Quorum.UNCONFIRMED)));
    }

    /** Makes a snapshot from the database file of a member whose etcd cannot send one. */
    Snapshot takeFile(Path database, EtcdMembership cluster, long memberId, String version) {
        Snapshot.Origin origin = new Snapshot.Origin(
                Instant.now(), cluster.clusterId(), 0, version, Quorum.UNCONFIRMED, memberId, cluster.members());
        try (FileChannel file = FileChannel.open(database)) {
            FileRange content = new FileRange(file, 0, DatabaseCheck.usedBytes(file));
            Snapshot snapshot = receive(origin, content.length(), out -> {
                MessageDigest sha256 = SnapshotDigest.sha256();
                content.copyTo(new DigestOutputStream(out, sha256));
                out.write(sha256.digest());
            });
            return snapshot.unconfirmedAt(snapshot.database().revision());
        } catch (IOException e) {
            throw RollcallException.of(ExitCode.CONFIG, "cannot read the member's database", e);
        }
    }

    /** Returns the state of the member that {@link #take} would use, with the revision that a quorum confirms. */
    EtcdMaintenance.Report inspect(List<URI> members) {
        return fromFirst(members, member -> {
            long revision = member.confirmedRevision();
            EtcdMaintenance.Report report = member.report();
            return new EtcdMaintenance.Report(
                    report.clusterId(),
                    report.memberId(),
                    report.leaderId(),
                    revision,
                    report.version(),
                    report.size(),
                    report.sizeInUse(),
                    report.hasErrors());
        });
    }

    private Snapshot receive(EtcdMaintenance member, EtcdMaintenance.Report report, long revision, Quorum quorum) {
        Snapshot.Origin origin = new Snapshot.Origin(
                Instant.now(),
                report.clusterId(),
                revision,
                report.version(),
                quorum,
                report.memberId(),
                membersOf(member));
        return receive(origin, report.size(), member::snapshot);
    }

    private Snapshot receive(Snapshot.Origin origin, long size, Snapshot.Source source) {
        try (BackupProgress progress = BackupProgress.onTerminal()) {
            checkSpace(size);
            return Snapshot.receive(origin, directory, out -> {
                source.writeTo(counting(out, progress.begin("receiving", size)));
                progress.begin("checking");
            });
        } catch (IOException e) {
            throw RollcallException.of(ExitCode.CONFIG, "cannot write the snapshot to --backup-temp-dir", e);
        }
    }

    private static OutputStream counting(OutputStream file, LongConsumer counter) {
        return new FilterOutputStream(file) {
            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                file.write(bytes, offset, length);
                counter.accept(length);
            }
        };
    }

    /** A backup without the list of members is better than no backup. */
    private static List<EtcdMember> membersOf(EtcdMaintenance member) {
        try {
            return member.members().members();
        } catch (RollcallException e) {
            Log.of("backup").warn("the backup will not name the cluster's members: " + e.getMessage());
            return List.of();
        }
    }

    private <T> T fromFirst(List<URI> members, Function<EtcdMaintenance, T> action) {
        List<RollcallException> failures = new ArrayList<>();
        for (URI url : members) {
            try (EtcdMaintenance member = new EtcdMaintenance(etcd, url, TIMEOUT)) {
                return action.apply(member);
            } catch (RollcallException e) {
                failures.add(e);
                if (failures.size() < members.size()) {
                    logFailure(e);
                }
            }
        }
        // A permanent failure, such as a missing permission, is more useful to report than an unreachable member.
        throw failures.stream()
                .min(Comparator.comparing(RollcallException::isTransient))
                .orElseGet(() -> new RollcallException(ExitCode.UNAVAILABLE, "no etcd member has a quorum"));
    }

    /** A damaged database needs attention even if another member provides the backup. */
    private static void logFailure(RollcallException failure) {
        String message = "trying the next member: " + failure.getMessage();
        if (failure.exit() == ExitCode.DATA) {
            Log.of("backup").warn(message);
        } else {
            Log.of("backup").info(message);
        }
    }

    private void checkSpace(long size) throws IOException {
        if (!Files.isDirectory(directory)) {
            throw new RollcallException(ExitCode.CONFIG, "--backup-temp-dir " + directory + " is not a directory");
        }
        long free = Files.getFileStore(directory).getUsableSpace();
        if (free < size + reserve) {
            throw new RollcallException(
                    ExitCode.CONFIG,
                    "%s has %s free, but the snapshot needs %s%s; free some space or set --backup-temp-dir"
                            .formatted(
                                    directory,
                                    Sizes.format(free),
                                    Sizes.format(size),
                                    reserve == 0 ? "" : " plus a reserve of " + Sizes.format(reserve)));
        }
    }
}
