package io.github.rollcall.etcdcluster.check;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.internal.Permission;
import io.github.rollcall.aws.internal.s3.ExpirationCheck;
import io.github.rollcall.aws.internal.s3.S3Bucket;
import io.github.rollcall.check.internal.Checklist;
import io.github.rollcall.check.internal.Fact;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.check.internal.Remedies;
import io.github.rollcall.etcdcluster.backup.ProbedStore;
import io.github.rollcall.etcdcluster.history.Backup;
import io.github.rollcall.etcdcluster.history.BackupStore;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.NullMarked;

/**
 * Checks each permission on the store. A probe is written only after S3 has authorized the request that removes it.
 *
 * <p>If deleting in S3 is denied, the write has a condition that is never true. If aborting is denied, the upload is completed
 * and its object is deleted.
 *
 * <p>etcd-aws-cluster writes its probe for a start with a store, {@code --backup} and {@code --watch}. It first tests that it
 * may delete the object. Without {@code s3:DeleteObject}, it tests the write with a multipart upload that it aborts.
 */
@NullMarked
final class StoreChecks {
    /** No object has this ETag, so a request with it changes nothing. */
    private static final String WRONG_ETAG = "\"00000000000000000000000000000000\"";

    private static final String PROBE_TEXT = "This object is a probe of etcd-aws-cluster --check. It can be deleted.\n";

    /** What a command line does with the store. */
    public enum Use {
        /** It lists and downloads backups. */
        READ,
        /** It also records a restore, but can do without that. */
        RESTORE,
        /** It uploads backups and never deletes one. */
        UPLOAD,
        /** It uploads backups and deletes expired ones. */
        UPLOAD_AND_DELETE
    }

    /**
     * What happened to the probe.
     *
     * @param read is empty if no object was written
     * @param abort is empty if no upload was begun
     * @param expiration is empty if the probe was not read, or if S3 announced no expiration
     */
    private record RoundTrip(
            Finding write, Optional<Finding> read, Optional<Finding> abort, Optional<Finding> expiration) {}

    /** The responses to deleting an object and aborting an upload that do not exist. */
    private record Removal(Finding delete, Finding abort) {}

    /** What a read shows after the probe has been deleted. */
    private enum ProbeState {
        ABSENT,
        PRESENT,
        UNKNOWN
    }

    private final BackupStore store;
    private final ProbedStore probed;
    private final S3Bucket bucket;
    private final String prefix;
    private final String probe;

    /** Prepares the checks of a store that {@code BackupOptions} has opened. */
    public StoreChecks(BackupStore store) {
        this.probed = (ProbedStore) store;
        this.store = store;
        this.bucket = probed.bucket();
        this.prefix = probed.prefix();
        this.probe = prefix + ".rollcall-check-" + UUID.randomUUID();
    }

    /**
     * Adds the rows.
     *
     * @param aws is known once there are credentials
     * @return the backups, newest first
     */
    public Fact<List<Backup>> addTo(Checklist list, Fact<?> aws, Use use) {
        Fact<List<Backup>> backups = list.find(
                "store list",
                aws,
                ready -> Remedies.orElse(
                        "correct --backup-url or ROLLCALL_BACKUP_URL",
                        () -> new Permission("s3:ListBucket", arn("")).call(store::list)),
                found -> Finding.ok("backups in " + store.url() + ": " + found.size()));
        list.group("store access", backups.optional().after(aws), (rows, listed) -> {
            Optional<RoundTrip> trip = use == Use.READ ? Optional.empty() : Optional.of(addWriteRows(rows, use));
            Optional<Backup> newest = listed.stream()
                    .flatMap(List::stream)
                    .filter(backup -> backup.size() > 0)
                    .findFirst();
            Finding read = read(trip.flatMap(RoundTrip::read), newest);
            rows.report("store read", read);
            // A rule can depend on the size of an object, so the probe alone is not enough.
            trip.flatMap(RoundTrip::expiration)
                    .or(() ->
                            newest.filter(backup -> !read.isFailed()).flatMap(backup -> expiration(rows, backup.key())))
                    .ifPresent(finding -> rows.report("store expiration", finding));
        });
        return backups;
    }

    private Optional<Finding> expiration(Checklist rows, String key) {
        return ExpirationCheck.of(rows, bucket, key, probed::problemOf);
    }

    private RoundTrip addWriteRows(Checklist rows, Use use) {
        Removal removal = new Removal(delete(), abort());
        RoundTrip trip = roundTrip(rows, removal, use);
        ProbeState afterwards = trip.read().isPresent() ? probeState() : ProbeState.ABSENT;
        // A proxy can respond to a deletion with a page of its own, which the SDK accepts as a success.
        boolean isDoubtful = afterwards != ProbeState.ABSENT || trip.write().exit() == ExitCode.UNAVAILABLE;
        if (use == Use.RESTORE) {
            rows.report("store write", trip.write().orWarning("a restore would not be recorded in the store"));
        } else {
            rows.report("store write", trip.write());
            Finding abort = trip.abort()
                    .orElseGet(() -> removal.abort().result() == Finding.Result.OK
                            ? Finding.notChecked(
                                    "s3:AbortMultipartUpload was not tested, because that needs s3:PutObject and s3:DeleteObject")
                            : removal.abort());
            rows.report("store abort upload", isDoubtful ? unconfirmed(abort) : abort);
        }
        if (afterwards == ProbeState.PRESENT) {
            Finding left = Finding.failed(
                    ExitCode.UNAVAILABLE,
                    "the probe " + probe + " still exists after its deletion was confirmed",
                    "check that no proxy blocks DELETE requests, and delete the probe");
            rows.report(
                    "store delete",
                    use == Use.UPLOAD_AND_DELETE ? left : left.orWarning("this command line deletes no backup"));
        } else if (use == Use.UPLOAD_AND_DELETE) {
            rows.report("store delete", isDoubtful ? unconfirmed(removal.delete()) : removal.delete());
        }
        return trip;
    }

    private static Finding unconfirmed(Finding removal) {
        return removal.result() == Finding.Result.OK
                ? Finding.notChecked("the request succeeded, but the response may not have come from the store")
                : removal;
    }

    private ProbeState probeState() {
        try {
            return bucket.read(probe).isPresent() ? ProbeState.PRESENT : ProbeState.ABSENT;
        } catch (RollcallException e) {
            // Without s3:ListBucket, S3 denies reading an object that does not exist.
            return e.exit() == ExitCode.REFUSED ? ProbeState.ABSENT : ProbeState.UNKNOWN;
        }
    }

    private Finding delete() {
        return onObjects("s3:DeleteObject").probe(() -> {
            bucket.delete(probe);
            return probe;
        });
    }

    private Finding abort() {
        return onObjects("s3:AbortMultipartUpload")
                .probe(
                        () -> {
                            bucket.abortUnknownUpload(probe);
                            return probe;
                        },
                        "NoSuchUpload");
    }

    private RoundTrip roundTrip(Checklist rows, Removal removal, Use use) {
        if (removal.delete().result() != Finding.Result.OK) {
            Finding write = removal.delete().exit() == ExitCode.REFUSED ? writeWithoutEffect() : removal.delete();
            return new RoundTrip(write, Optional.empty(), Optional.empty(), Optional.empty());
        }
        AtomicReference<Finding> abort = new AtomicReference<>();
        Finding write = onObjects("s3:PutObject").probe(() -> {
            // A large backup is uploaded in parts, which needs a further permission on a KMS key.
            if (use != Use.RESTORE && removal.abort().result() == Finding.Result.OK) {
                abort.set(rehearse());
            }
            return bucket.write(probe, PROBE_TEXT);
        });
        Optional<Finding> aborted = Optional.ofNullable(abort.get());
        boolean isWritten = write.result() == Finding.Result.OK;
        try {
            Optional<Finding> read = isWritten ? Optional.of(readProbe()) : Optional.empty();
            Optional<Finding> expiration =
                    read.filter(found -> !found.isFailed()).flatMap(found -> expiration(rows, probe));
            return new RoundTrip(write, read, aborted, expiration);
        } finally {
            if (isWritten || aborted.filter(Finding::isFailed).isPresent()) {
                bucket.delete(probe);
            }
        }
    }

    /** Only a real upload shows whether aborting is allowed. */
    private Finding rehearse() {
        Permission permission = onObjects("s3:AbortMultipartUpload");
        return bucket.rehearseUpload(probe, PROBE_TEXT).map(permission::failure).orElseGet(permission::allowed);
    }

    /** A probe could not be deleted, so this write has a condition that is never true. */
    private Finding writeWithoutEffect() {
        Finding write = onObjects("s3:PutObject").probe(() -> bucket.replace(probe, PROBE_TEXT, WRONG_ETAG));
        // Some stores do not support conditional writes, and backups do not need them.
        return write.exit() == ExitCode.CONFIG ? write.orNotChecked() : write;
    }

    private Finding readProbe() {
        return onObjects("s3:GetObject")
                .probe(() -> bucket.read(probe)
                        .filter(found -> found.text().equals(PROBE_TEXT))
                        .orElseThrow(
                                () -> AwsErrors.foreign("the store does not return the object that was just written")));
    }

    /** A real backup is also read, because it can be archived, or encrypted with another key than the probe. */
    private Finding read(Optional<Finding> ofProbe, Optional<Backup> newest) {
        if (ofProbe.filter(Finding::isFailed).isPresent()) {
            return ofProbe.get();
        }
        return newest.map(this::readStart)
                .or(() -> ofProbe)
                .orElseGet(() -> Finding.notChecked("s3:GetObject was not tested, because there is no object to read"));
    }

    private Finding readStart(Backup backup) {
        return onObjects("s3:GetObject")
                .probe(() -> bucket.read(backup.key(), 0, 1)
                        .orElseThrow(() ->
                                new RollcallException(ExitCode.TEMPORARY, backup.key() + " has just been deleted")));
    }

    private Permission onObjects(String action) {
        return new Permission(action, arn("/" + prefix + "*"));
    }

    private String arn(String path) {
        return "arn:aws:s3:::" + bucket.name() + path;
    }
}
