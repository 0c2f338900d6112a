package io.github.rollcall.clustercron.store;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.Permission;
import io.github.rollcall.aws.internal.s3.Expiration;
import io.github.rollcall.aws.internal.s3.ExpirationCheck;
import io.github.rollcall.aws.internal.s3.S3Bucket;
import io.github.rollcall.aws.internal.s3.S3Bucket.Outcome;
import io.github.rollcall.check.internal.Checklist;
import io.github.rollcall.check.internal.Fact;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.clustercron.coordination.JobPlan;
import io.github.rollcall.tool.ExitCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * Checks the access to a store in S3. The probe objects are beside the job's own objects, because a policy can be limited to one job.
 * It creates no object that it may not delete.
 */
@NullMarked
final class S3StoreChecks {
    /** No object has this ETag, so a request with it changes nothing. */
    private static final String WRONG_ETAG = "\"00000000000000000000000000000000\"";

    private final S3Bucket bucket;
    private final StoreLayout location;
    private final String probe;

    /** The keys in the other folders that a run writes to. */
    private final List<String> otherProbes = new ArrayList<>();

    private S3StoreChecks(AwsClients aws, S3StoreSettings settings, JobPlan plan) {
        this.bucket = settings.bucket(aws);
        this.location = settings.layout();
        String name = "check-" + UUID.randomUUID();
        this.probe = location.job(plan.job()) + name;
        if (plan.slot().isPresent()) {
            otherProbes.add(location.slots(plan.job()) + name);
        }
    }

    /** Adds the rows. */
    static void add(Checklist list, Fact<AwsClients> aws, S3StoreSettings settings, JobPlan plan) {
        String job = plan.job();
        Fact<AwsClients> accepted = settings.guard().needsListing()
                ? aws.after(
                        list.find("S3 prefix", aws, clients -> unusualPrefix(clients, settings), finding -> finding))
                : aws;
        Fact<S3StoreChecks> store =
                accepted.and(Fact.of(plan), (clients, own) -> new S3StoreChecks(clients, settings, own));
        Fact<Finding> listing = list.find("S3 list", store, checks -> checks.list(job), finding -> finding);
        // Without the permission to list, S3 also denies reading an object that does not exist.
        Fact<Finding> reading =
                list.find("S3 read", store.after(listing), checks -> checks.read(job), finding -> finding);
        Fact<Finding> deleting = list.find("S3 delete", store, S3StoreChecks::delete, finding -> finding);
        Fact<Finding> writing = list.find(
                "S3 write",
                store.and(deleting.optional(), Map::entry),
                known -> known.getValue().isPresent()
                        ? known.getKey().write()
                        : known.getKey().writeWithoutEffect(),
                finding -> finding);
        list.group(
                "S3 conditional writes",
                store.after(reading).after(deleting).after(writing),
                (rows, checks) -> checks.addProbeRows(rows));
        list.add("pause", store.after(reading), checks -> PauseCheck.of(job, checks.isPaused(job)));
    }

    private static Finding unusualPrefix(AwsClients aws, S3StoreSettings settings) {
        new StoreObjects(aws, settings).checkPrefix();
        return Finding.warning(
                settings.layout().location().mistake().orElseThrow() + ", but it holds jobs",
                "if it is correct, add --literal-prefix");
    }

    private Finding list(String job) {
        Permission permission = new Permission("s3:ListBucket", "arn:aws:s3:::" + location.bucket());
        return permission.probe(() -> {
            bucket.listAll(location.slots(job), entry -> {});
            return true;
        });
    }

    private Finding read(String job) {
        return onObjects("s3:GetObject").probe(() -> bucket.read(location.status(job)));
    }

    private boolean isPaused(String job) {
        return onObjects("s3:GetObject")
                .call(() -> bucket.read(location.paused(job)))
                .isPresent();
    }

    private Finding delete() {
        return onObjects("s3:DeleteObject").probe(this::deleteProbe);
    }

    private Finding write() {
        try {
            return onObjects("s3:PutObject").probe(() -> {
                // A sweep reads every slot, so no probe is created among them.
                otherProbes.forEach(key -> bucket.replace(key, "probe", WRONG_ETAG));
                return bucket.write(probe, "probe");
            });
        } finally {
            deleteProbe();
        }
    }

    private Finding writeWithoutEffect() {
        return onObjects("s3:PutObject").probe(() -> bucket.replace(probe, "probe", WRONG_ETAG));
    }

    /** Only the check reports a lifecycle rule, because cron would mail a warning from every run. */
    private void addProbeRows(Checklist rows) {
        Finding conditions;
        Optional<Finding> expiration;
        try {
            conditions = conditions();
            expiration = ExpirationCheck.of(rows, bucket, probe, this::problemOf);
        } finally {
            deleteProbe();
        }
        rows.report("S3 conditional writes", conditions);
        expiration.ifPresent(finding -> rows.report("S3 expiration", finding));
    }

    private String problemOf(Expiration expiration) {
        return expiration.describe(location.toString())
                + ", so a paused job can resume, and a job can run twice in a long slot";
    }

    /** A store that ignores a condition would let every node claim the same slot. */
    private Finding conditions() {
        bucket.create(probe, "first");
        bucket.create(probe, "second");
        bucket.replace(probe, "third", WRONG_ETAG);
        Optional<S3Bucket.Text> stored =
                bucket.read(probe).filter(object -> object.text().equals("first"));
        if (stored.isPresent() && bucket.replace(probe, "last", stored.get().etag()) instanceof Outcome.Applied) {
            return Finding.ok(location + " honors If-None-Match and If-Match");
        }
        return Finding.failed(
                ExitCode.CONFIG,
                location + " does not honor If-None-Match and If-Match, so jobs could run twice",
                "to move to Amazon S3 or etcd, follow docs/clustercron-runbook.md#changing-the-store");
    }

    private boolean deleteProbe() {
        bucket.delete(probe);
        otherProbes.forEach(bucket::delete);
        return true;
    }

    private Permission onObjects(String action) {
        return new Permission(action, "arn:aws:s3:::" + location.bucket() + "/" + location.prefix() + "*");
    }
}
