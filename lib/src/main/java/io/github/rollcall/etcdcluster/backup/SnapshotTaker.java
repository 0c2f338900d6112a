package io.github.rollcall.etcdcluster.backup;

import io.github.rollcall.etcd.EtcdMaintenance;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcdcluster.backup.Snapshot.Quorum;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/** Takes a verified snapshot from a member that is part of a quorum. Thread-safe. */
@NullMarked
final class SnapshotTaker {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** etcd often shares the disk and crashes if it is full. This leaves room for two of its log files. */
    private static final long RESERVE_BYTES = 128L << 20;

    private final EtcdOptions etcd;
    private final Path directory;

    SnapshotTaker(EtcdOptions etcd, Path directory) {
        this.etcd = etcd;
        this.directory = directory;
    }

    /** Takes the snapshot from the first of the members that can provide one. */
    Snapshot take(List<URI> members) {
        return fromFirst(
                members, member -> receive(member, member.report(), member.confirmedRevision(), Quorum.CONFIRMED));
    }

    /** Takes a snapshot without checking for a quorum, provided that the member's state passes the test. */
    Optional<Snapshot> takeIf(URI url, Predicate<EtcdMaintenance.Report> isWanted) {
        return fromFirst(List.of(url), member -> Optional.of(member.report())
                .filter(isWanted)
                .map(report -> receive(member, report, report.revision(), Quorum.UNCONFIRMED)));
    }

    private Snapshot receive(EtcdMaintenance member, EtcdMaintenance.Report report, long revision, Quorum quorum) {
        Snapshot.Origin origin =
                new Snapshot.Origin(Instant.now(), report.clusterId(), revision, report.version(), quorum);
        try {
            checkSpace(report.size());
            return Snapshot.receive(origin, directory, member::snapshot);
        } catch (IOException e) {
            throw RollcallException.of(ExitCode.CONFIG, "cannot write the snapshot to --backup-temp-dir", e);
        }
    }

    /** Returns the state of the member that {@link #take} would use. */
    EtcdMaintenance.Report inspect(List<URI> members) {
        return fromFirst(members, member -> {
            member.confirmedRevision();
            return member.report();
        });
    }

    private <T> T fromFirst(List<URI> members, Function<EtcdMaintenance, T> action) {
        List<RollcallException> failures = new ArrayList<>();
        for (URI url : members) {
            try (EtcdMaintenance member = new EtcdMaintenance(etcd, url, TIMEOUT)) {
                return action.apply(member);
            } catch (RollcallException e) {
                failures.add(e);
                if (failures.size() < members.size()) {
                    Log.of("backup").info("trying the next member: " + e.getMessage());
                }
            }
        }
        // A permanent failure, such as a missing permission, is more useful to report than an unreachable member.
        throw failures.stream()
                .min(Comparator.comparing(RollcallException::isTransient))
                .orElseGet(() -> new RollcallException(ExitCode.UNAVAILABLE, "no etcd member has a quorum"));
    }

    private void checkSpace(long size) throws IOException {
        if (!Files.isDirectory(directory)) {
            throw new RollcallException(ExitCode.CONFIG, "--backup-temp-dir " + directory + " is not a directory");
        }
        long free = Files.getFileStore(directory).getUsableSpace();
        if (free < size + RESERVE_BYTES) {
            throw new RollcallException(
                    ExitCode.CONFIG,
                    "%s has %s free, but the snapshot needs %s plus a reserve of %s; free some space or set --backup-temp-dir"
                            .formatted(directory, Sizes.format(free), Sizes.format(size), Sizes.format(RESERVE_BYTES)));
        }
    }
}
