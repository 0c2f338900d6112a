package io.github.rollcall.script.internal;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.s3.S3Options;
import io.github.rollcall.clustercron.MasterElection;
import io.github.rollcall.clustercron.command.RunResult;
import io.github.rollcall.clustercron.coordination.CoordinatedRun;
import io.github.rollcall.clustercron.coordination.CoordinatedRun.Turn;
import io.github.rollcall.clustercron.coordination.JobPlan;
import io.github.rollcall.clustercron.coordination.JobStore;
import io.github.rollcall.clustercron.election.ElectionResult;
import io.github.rollcall.clustercron.election.ElectionResult.Elected;
import io.github.rollcall.clustercron.election.ElectionResult.Undecided;
import io.github.rollcall.clustercron.election.Elector;
import io.github.rollcall.clustercron.election.Fleet;
import io.github.rollcall.clustercron.election.FleetReader;
import io.github.rollcall.clustercron.history.Expectation;
import io.github.rollcall.clustercron.history.Job;
import io.github.rollcall.clustercron.history.JobNames;
import io.github.rollcall.clustercron.history.Recording;
import io.github.rollcall.clustercron.history.RunRecord;
import io.github.rollcall.clustercron.slot.Slot;
import io.github.rollcall.clustercron.slot.SlotLength;
import io.github.rollcall.clustercron.slot.SlotShift;
import io.github.rollcall.clustercron.store.StoreChoice;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.internal.Retry;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * What the scripting entry point offers of clustercron. The jobs share their slots, history and pauses with the command. A store
 * is {@code etcd} or {@code s3://BUCKET/PREFIX}. Failures are thrown as {@link RollcallException}.
 */
@NullMarked
public final class ClusterJobs {
    private static final Duration SHORTEST_SLOT = Duration.ofSeconds(2);
    private static final Duration LONGEST_SLOT = Duration.ofHours(500_000);

    /**
     * A job that needs attention.
     *
     * @param state {@code failed}, {@code lost} or {@code overdue}
     * @param lastRun when the last run started
     * @param node the instance of the last run
     * @param exit the exit code of the last run, or empty if its end is not recorded
     */
    public record FailedJob(String name, String state, Instant lastRun, String node, Optional<Integer> exit) {}

    private final Timeline time = Timeline.system();
    private final Supplier<AwsClients> aws;
    private final Supplier<InstanceIdentity> self;
    private final Supplier<EtcdConnection> etcd;
    private final S3Options s3;

    /** Each supplier is called only if it is needed. The connection to etcd is not closed. */
    public ClusterJobs(
            Supplier<AwsClients> aws, Supplier<InstanceIdentity> self, Supplier<EtcdConnection> etcd, S3Options s3) {
        this.aws = aws;
        this.self = self;
        this.etcd = etcd;
        this.s3 = s3;
    }

    /**
     * Runs a block if this instance is the master, the job is not paused, and the current slot in UTC is free. If the block throws,
     * the run is recorded as failed, the slot stays taken, and the exception is thrown again.
     *
     * @param fleet {@code elb/NAME}, {@code tg/NAME}, {@code alb/NAME}, {@code nlb/NAME}, {@code asg/NAME} or {@code asg/self}
     * @return true if the block ran
     */
    public boolean runOnce(String fleet, String store, String job, Duration slot, Runnable block) {
        Fleet nodes = fleet(fleet);
        if (slot.compareTo(SHORTEST_SLOT) < 0 || slot.compareTo(LONGEST_SLOT) > 0) {
            throw new RollcallException(ExitCode.USAGE, "the slot is " + slot + ": expected 2 seconds to 50 years");
        }
        Instant start = time.instant();
        SlotLength length = new SlotLength.Fixed(slot);
        Slot current = Slot.at(start, JobNames.checked("the job", job), length, ZoneOffset.UTC);
        Supplier<JobStore> jobs = store(store);
        InstanceIdentity instance = self.get();
        Shutdown shutdown = Shutdown.byCode();
        FleetReader reader = new FleetReader(nodes);
        ElectionResult election = new Elector(nodes.toString(), () -> reader.health(aws.get(), self), null, shutdown)
                .elect(instance, Elector.USUAL_RETRY);
        boolean isMaster = switch (election) {
            case Elected _ -> true;
            case ElectionResult.NotElected _ -> false;
            case Undecided undecided -> throw undecided.failure();
        };
        if (!isMaster) {
            return false;
        }
        Recording recording = new Recording(new Expectation.Unchanged(), Optional.empty());
        Optional<SlotShift> shift =
                SlotShift.at(start, job, length, ZoneOffset.UTC, ZoneId.systemDefault(), Duration.ZERO);
        JobPlan plan = new JobPlan(job, Optional.of(current), false, recording, Optional.empty(), shift);
        AtomicReference<Throwable> failure = new AtomicReference<>();
        Optional<RunResult> result = new CoordinatedRun(jobs.get(), plan, instance.id(), shutdown, time)
                .run(Turn.NOW, mayRetry -> run(block, current, failure));
        return switch (failure.get()) {
            case Error error -> throw error;
            case RuntimeException exception -> throw exception;
            case null, default -> result.isPresent();
        };
    }

    /** Elects the master of a fleet, to which this instance need not belong. It fails if the master cannot be determined. */
    public MasterElection election(String fleet) {
        return read(fleet, members -> MasterElection.of(members, null, null).certain());
    }

    /** Returns the sorted IDs of the members that are in service on at least one port. */
    public List<String> instances(String fleet) {
        return read(
                fleet,
                members -> members.stream()
                        .filter(health -> health.state() == MemberHealth.State.IN_SERVICE)
                        .map(health -> health.member().id())
                        .distinct()
                        .sorted()
                        .toList());
    }

    private <T> T read(String fleet, Function<List<MemberHealth>, T> result) {
        FleetReader reader = new FleetReader(fleet(fleet));
        return Retry.withBackoff(Duration.ofSeconds(2), Duration.ofSeconds(10))
                .when(failure -> failure.exit() == ExitCode.TEMPORARY)
                .within(Elector.USUAL_RETRY)
                .get(() -> result.apply(reader.health(aws.get(), self)));
    }

    private RunResult run(Runnable block, Slot slot, AtomicReference<Throwable> failure) {
        Optional<String> refusal = slot.refusalAt(time.instant());
        if (refusal.isPresent()) {
            failure.set(new RollcallException(ExitCode.TEMPORARY, refusal.get()));
            return RunResult.notStarted(ExitCode.TEMPORARY);
        }
        long begin = time.nanoTime();
        int exit = ExitCode.OK;
        try {
            block.run();
        } catch (RuntimeException | Error e) {
            failure.set(e);
            exit = e instanceof RollcallException known ? known.exit() : ExitCode.SOFTWARE;
        }
        return new RunResult(exit, 1, time.since(begin), "");
    }

    /** Returns the jobs that are failed, lost or overdue, sorted by name. It fails if a status is malformed. */
    public List<FailedJob> failedJobs(String store) {
        JobStore.Listing<Job> jobs = JobStore.retry(JobStore.USUAL_RETRY, Shutdown.byCode())
                .get(store(store).get()::jobs);
        if (!jobs.malformed().isEmpty()) {
            throw jobs.malformed().get(0);
        }
        if (jobs.found().isEmpty()) {
            Log.of("jobs").warn("no job is recorded in " + store + "; check that this is the store that the jobs use");
        }
        Instant now = time.instant();
        return jobs.found().stream()
                .filter(job -> job.state(now).needsAttention())
                .map(job -> {
                    RunRecord run = job.latest().orElseThrow();
                    Optional<Integer> exit = Optional.ofNullable(run.end()).map(RunRecord.End::exit);
                    return new FailedJob(job.name(), job.state(now).label(), run.started(), run.instance(), exit);
                })
                .toList();
    }

    /** Checks the name immediately, and connects later. */
    private Supplier<JobStore> store(String name) {
        StoreChoice choice = StoreChoice.parse("the store", name, s3);
        return () -> choice.open(etcd, aws, time);
    }

    private static Fleet fleet(String text) {
        String[] parts = text.split("/", 2);
        String kind = parts[0].equals("tg") ? "alb" : parts[0];
        if (parts.length < 2 || parts[1].isBlank() || !Fleet.isKind(kind)) {
            throw new RollcallException(
                    ExitCode.USAGE, Printable.quote(text) + " is not valid: expected elb/NAME, tg/NAME or asg/NAME");
        }
        return new Fleet(Fleet.Kind.valueOf(kind.strip().toLowerCase(Locale.ROOT)), parts[1]);
    }
}
