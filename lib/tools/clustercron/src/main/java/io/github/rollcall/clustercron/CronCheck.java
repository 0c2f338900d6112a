package io.github.rollcall.clustercron;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.AwsChecks;
import io.github.rollcall.aws.internal.MetadataChecks;
import io.github.rollcall.check.CheckOptions;
import io.github.rollcall.check.internal.Checklist;
import io.github.rollcall.check.internal.Fact;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.clustercron.check.FleetChecks;
import io.github.rollcall.clustercron.check.JobCommandCheck;
import io.github.rollcall.clustercron.check.TimeZoneCheck;
import io.github.rollcall.clustercron.coordination.JobPlan;
import io.github.rollcall.clustercron.election.CacheSettings;
import io.github.rollcall.clustercron.election.Fleet;
import io.github.rollcall.clustercron.history.Expectation;
import io.github.rollcall.clustercron.protection.ProtectionChecks;
import io.github.rollcall.clustercron.slot.DurationText;
import io.github.rollcall.clustercron.slot.SlotLength;
import io.github.rollcall.ec2.IdentityOptions;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.loadbalancer.internal.cordon.CordonCheck;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Tests what a job's command line needs, for {@code --check}. It runs no job, claims no slot and sends no ping. */
@NullMarked
public final class CronCheck {
    private final CronOptions cron;
    private final CronJob job;
    private final JobStorage storage;
    private final IdentityOptions identity;
    private final EtcdOptions etcd;
    private boolean usesCache;

    /**
     * Creates the check.
     *
     * @throws RollcallException with {@link ExitCode#USAGE} if the options are invalid
     */
    public CronCheck(CronOptions job, JobStorage storage, IdentityOptions identity, EtcdOptions etcd) {
        this.job = new CronJob(job);
        storage.checkUseBy(job);
        this.cron = job;
        this.storage = storage;
        this.identity = identity;
        this.etcd = etcd;
    }

    /** Also checks {@code clustercron.ini} if the job uses the cache. Returns this object. */
    public CronCheck withCache(boolean isUsed) {
        usesCache = isUsed;
        return this;
    }

    /** Prints the report on stdout, and returns the exit code. */
    public int run(CheckOptions options, AwsClients clients) {
        Optional<JobPlan> plan = cron.usesStore() ? Optional.of(job.plan(Instant.now())) : Optional.empty();
        Optional<Finding> ping = ping();
        return Checklist.run(options, list -> {
            Fact<InstanceIdentity> self = MetadataChecks.instance(list, identity);
            Fact<AwsClients> aws = AwsChecks.accountFor(list, clients, self);
            FleetChecks.add(list, aws, self, identity, cron.fleet(), cron.spread);
            if (cron.fleet().kind() == Fleet.Kind.asg && cron.gracePeriod().isEmpty()) {
                list.report("--grace", missingGrace());
            }
            if (job.readsCordons()) {
                CordonCheck.ofInstance(list, aws, self);
            }
            if (cron.protectFromScaleIn) {
                ProtectionChecks.add(list, aws, self);
            }
            JobCommandCheck.add(list, job.command(), Optional.ofNullable(cron.timeout));
            plan.ifPresent(own -> {
                storage.choice().addChecks(list, etcd, aws, own);
                job.slotLength()
                        .ifPresent(
                                length -> addSlot(list, length, own.recording().expectation()));
            });
            if (usesCache) {
                list.add(
                        "clustercron.ini",
                        () -> Finding.ok("the settings are valid; the cache is "
                                + CacheSettings.read(cron.variables()).file()));
            }
            ping.ifPresent(finding -> list.report("ping", finding));
        });
    }

    /** A group can report an instance as in service before its user data has run. A load balancer waits for a health check. */
    private Finding missingGrace() {
        return Finding.warning(
                "a new instance can become the master before it has its crontab or timer, and then no node runs the job",
                cron.slot == null
                        ? "with --job and --slot, another node runs the job in that case; see docs/clustercron.md#clustercron"
                        : "remove --grace none, so that another node runs the job in that case");
    }

    private void addSlot(Checklist list, SlotLength length, Expectation expectation) {
        list.add("time zone", () -> TimeZoneCheck.of(length, job.zone(), cron.variables()));

        if (length.isAboutAMonth()) {
            list.report("slot", Finding.warning(SlotLength.MONTH_PROBLEM, SlotLength.MONTH_REMEDY));
        }
        if (expectation instanceof Expectation.Every every && every.interval().compareTo(length.longest()) < 0) {
            list.report(
                    "--expect-every",
                    Finding.warning(
                            "the job runs at most once in " + length + ", so it is reported as overdue "
                                    + DurationText.of(every.interval()) + " after each run",
                            "set --expect-every to more than --slot plus the job's duration"));
        }
    }

    private Optional<Finding> ping() {
        try {
            return job.pingUrl().map(url -> Finding.notChecked("the URL is valid, but a request would count as a run"));
        } catch (RollcallException malformed) {
            if (job.hasPingOption()) {
                throw malformed;
            }
            return Optional.of(Finding.failed(malformed).orWarning("no ping is sent"));
        }
    }
}
