package io.github.rollcall.clustercron;

import io.github.rollcall.clustercron.CronOptions.OnError;
import io.github.rollcall.clustercron.command.CommandRunner;
import io.github.rollcall.clustercron.command.RunResult;
import io.github.rollcall.clustercron.coordination.CoordinatedRun;
import io.github.rollcall.clustercron.coordination.CoordinatedRun.Turn;
import io.github.rollcall.clustercron.coordination.Skip;
import io.github.rollcall.clustercron.election.Election;
import io.github.rollcall.clustercron.election.ElectionReport;
import io.github.rollcall.clustercron.election.ElectionResult;
import io.github.rollcall.clustercron.election.ElectionResult.Elected;
import io.github.rollcall.clustercron.election.ElectionResult.InDoubt;
import io.github.rollcall.clustercron.election.ElectionResult.NotElected;
import io.github.rollcall.clustercron.election.ElectionResult.Unavailable;
import io.github.rollcall.clustercron.election.ElectionResult.Undecided;
import io.github.rollcall.clustercron.election.Elector;
import io.github.rollcall.clustercron.ping.RunListener;
import io.github.rollcall.clustercron.protection.InstanceProtectionApi;
import io.github.rollcall.clustercron.protection.ScaleInProtection;
import io.github.rollcall.clustercron.slot.RetryWindow;
import io.github.rollcall.clustercron.slot.Slot;
import io.github.rollcall.clustercron.slot.SlotLength;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.internal.cordon.HostCordons;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.internal.StatusLine;
import io.github.rollcall.tool.internal.Timeline;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Handles one start of a job by this node's cron. It elects the master and, if it is this node's turn, runs the command. A job
 * that uses a store also takes its slot and its lock, and records the run. Not thread-safe; create one instance per run.
 */
@NullMarked
public final class ClusterCronService {

    /** A master that has waited longer than this for the store checks that it is still in service. */
    private static final Duration ELECTION_VALID_FOR = Duration.ofMinutes(1);

    private static final String UNKNOWN_INSTANCE = "an unknown instance";

    private final CronOptions options;
    private final CronJob job;
    private final String fleet;
    private final Supplier<InstanceIdentity> identity;
    private final Elector elector;
    private final JobStorage storage;
    private final Timeline time = Timeline.system();
    /** The start by this node's clock, which is also the clock of its cron. */
    private final Instant start = time.instant();

    private final Optional<Slot> slot;
    private final Optional<Duration> grace;
    private final RetryWindow window;
    private final Shutdown shutdown;
    private final CommandRunner command;
    private final RunListener listener;
    private final CordonGate cordons;
    private final Log log = Log.of("clustercron");
    private Optional<ScaleInProtection> protection = Optional.empty();

    /**
     * Creates the service for a job that starts now, with the store that {@link StoreOptions} has selected.
     *
     * @param health returns the health of the members, from AWS or from a {@link HealthCache}
     * @param storage is opened and closed only if the job uses a store and this node may run it
     * @throws RollcallException with {@link ExitCode#USAGE} if the options are invalid
     */
    public ClusterCronService(
            CronOptions options,
            Supplier<InstanceIdentity> identity,
            Supplier<List<MemberHealth>> health,
            JobStorage storage,
            Shutdown shutdown) {
        job = new CronJob(options);
        storage.checkUseBy(options);
        this.options = options;
        this.identity = identity;
        this.storage = storage;
        this.shutdown = shutdown;
        fleet = options.fleet().toString();
        elector = new Elector(fleet, health, options.spread, shutdown);
        slot = job.slotAt(start);
        grace = options.now ? Optional.empty() : options.gracePeriod();
        window = grace.isPresent() && options.onError == OnError.fail
                ? RetryWindow.open(start, grace.get(), slot.orElseThrow(), shutdown)
                : RetryWindow.closed(shutdown);
        listener = job.listener();
        cordons = new CordonGate(new HostCordons(
                storage::aws, identity, shutdown::nanoTime, shutdown::sleepUnlessStopped, time::random));
        command = new CommandRunner(job.commandSettings(), slot, shutdown, time);
    }

    /**
     * Runs the command if it is this node's turn. Failures of AWS and the store are logged and handled as {@code --on-error} says.
     *
     * @return the command's exit code, {@code --skip-exit-code} if it is not this node's turn, or the exit code of a failure
     * @throws RollcallException if the options, the command line or {@code clustercron.ini} are invalid
     */
    public int run() {
        Optional<RollcallException> refusal = job.command().refusal();
        if (refusal.isPresent()) {
            throw refusal.get();
        }
        try (listener) {
            if (options.now && !options.usesStore()) {
                return runAsMaster(UNKNOWN_INSTANCE, () -> true);
            }
            InstanceIdentity self;
            try {
                self = identify();
            } catch (RollcallException e) {
                return onError(e, () -> runAsMaster(UNKNOWN_INSTANCE, () -> true));
            }
            return options.now ? runAsMaster(self.id(), () -> true) : act(self, elect(self));
        } finally {
            // A pending scale-in can follow immediately, so the result is recorded and reported first.
            if (protection.isPresent()) {
                protection.get().end();
            }
            command.awaitCleanUp();
        }
    }

    private InstanceIdentity identify() {
        while (true) {
            try {
                return identity.get();
            } catch (RollcallException e) {
                if (!window.awaitRetry(e)) {
                    throw e;
                }
            }
        }
    }

    private ElectionResult elect(InstanceIdentity self) {
        ElectionResult result = elector.elect(self, Elector.USUAL_RETRY);
        while (awaitsRetry(result)) {
            result = elector.elect(self, Duration.ZERO);
        }
        return result;
    }

    private boolean awaitsRetry(ElectionResult result) {
        return switch (result) {
            case Elected _, NotElected _ -> false;
            case InDoubt doubt -> !mayStandBy(doubt) && window.awaitRetry(doubt.failure());
            case Unavailable(var failure) -> window.awaitRetry(failure);
        };
    }

    private int act(InstanceIdentity self, ElectionResult result) {
        if (shutdown.isRequested()) {
            return stopped();
        }
        return switch (result) {
            case Elected(var election) -> {
                report(self, election);
                long validUntil = shutdown.nanoTime() + ELECTION_VALID_FOR.toNanos();
                yield runAsMaster(
                        self.id(), () -> shutdown.nanoTime() - validUntil < 0 || isEligibleNow(self, election));
            }
            case NotElected(var election) -> {
                report(self, election);
                // During a deployment, no member may be in service. This node may be when the grace period ends.
                yield election.isEligible() || election.master() == null
                        ? standBy(self, election)
                        : skipped(Skip.NOT_IN_SERVICE);
            }
            case InDoubt doubt
            when mayStandBy(doubt) -> {
                log.warn(doubt.failure().getMessage() + "; standing by (--grace)");
                report(self, doubt.election());
                yield standBy(self, doubt.election());
            }
            case Undecided undecided -> onError(undecided.failure(), () -> runAsMaster(self.id(), () -> true));
        };
    }

    /** Only the master's health is in doubt, so a node that is in service can take the slot after the grace period. */
    private boolean mayStandBy(InDoubt doubt) {
        return grace.isPresent()
                && options.onError != OnError.run
                && doubt.election().isEligible();
    }

    /**
     * Applies {@code --on-error} to a failure of AWS or the store.
     *
     * @param run what {@code --on-error run} does
     */
    private int onError(RollcallException failure, IntSupplier run) {
        if (shutdown.isRequested()) {
            return stopped();
        }
        if (failure.exit() == ExitCode.USAGE || failure.exit() == ExitCode.DATA) {
            // Every node has the same mistake, so --on-error would run the job on all nodes or on none.
            throw failure;
        }
        log.trace(failure);
        log.error(failure.getMessage()
                + (options.onError == OnError.fail ? "" : " (--on-error " + options.onError + ")"));
        return switch (options.onError) {
            case skip -> options.now ? failure.exit() : options.skipExitCode;
            case run -> run.getAsInt();
            case fail -> failure.exit();
        };
    }

    private void warnAboutSlot() {
        if (job.slotLength().isPresent() && job.slotLength().get().isAboutAMonth()) {
            log.warn(SlotLength.MONTH_PROBLEM + "; " + SlotLength.MONTH_REMEDY);
        }
    }

    private int runAsMaster(String instance, BooleanSupplier isEligible) {
        warnAboutSlot();
        IntSupplier withoutStore = () -> exitCode(runCommand(() -> true));
        Turn turn = grace.isEmpty() ? Turn.NOW : Turn.nowWithGrace(isEligible);
        return options.usesStore() ? runWithStore(instance, turn, withoutStore) : withoutStore.getAsInt();
    }

    /** With a grace period, waits and then takes the slot if it is still free. */
    private int standBy(InstanceIdentity self, Election election) {
        if (grace.isEmpty()) {
            return skipped(Skip.NOT_MASTER);
        }
        Turn afterGrace = new Turn(start.plus(grace.get()), () -> isEligibleNow(self, election));
        return runWithStore(self.id(), afterGrace, () -> {
            log.error("not run: this node is not master");
            return options.skipExitCode;
        });
    }

    private int runWithStore(String instance, Turn turn, IntSupplier withoutStore) {
        try (storage) {
            CoordinatedRun run = new CoordinatedRun(storage.open(), job.plan(start), instance, window, shutdown, time);
            return run.run(job.readsCordons() ? cordons.guard(turn) : turn, mayRetry -> {
                        command.limitTo(run.slot());
                        return runCommand(mayRetry);
                    })
                    .map(this::exitCode)
                    .orElseGet(() -> afterSkip(run));
        } catch (RollcallException e) {
            return onError(storage.explained(e), withoutStore);
        }
    }

    private int afterSkip(CoordinatedRun run) {
        if (cordons.isClosed()) {
            cordons.leaveSlot(run, start.plus(grace.orElseThrow()));
        }
        return shutdown.isRequested() ? stopped() : skipped(cordons.isClosed() ? Skip.CORDONED : run.skip());
    }

    /** Tells a person why the job did not run. It bypasses the log, which may go to syslog. Under cron, any text would cause a mail. */
    private int skipped(Skip reason) {
        if (options.now || reason == Skip.SLOT_IS_SCHEDULED) {
            // A person expects this run, and no other node makes it, so --skip-exit-code does not apply.
            log.error(reason.message());
            return options.now ? ExitCode.TEMPORARY : ExitCode.CONFIG;
        }
        if (StatusLine.isTerminal()) {
            StatusLine.STDERR.print("clustercron: " + reason.message() + "\n");
        }
        return options.skipExitCode;
    }

    private int exitCode(RunResult result) {
        boolean wasStopped = !result.hasStarted() && shutdown.isRequested() && result.exit() == command.stopped();
        return wasStopped ? stopped() : result.exit();
    }

    /** Returns the exit code for a signal that arrived before the command started. */
    private int stopped() {
        return options.stopExitCode == null || options.now ? command.stopped() : options.stopExitCode;
    }

    private RunResult runCommand(BooleanSupplier mayRetry) {
        listener.starting();
        Optional<Runnable> preparation = options.protectFromScaleIn ? Optional.of(this::protect) : Optional.empty();
        RunResult result = command.run(mayRetry, preparation);
        listener.finished(result);
        return result;
    }

    private void protect() {
        InstanceProtectionApi api =
                new InstanceProtectionApi(storage::aws, () -> identity.get().id());
        protection = Optional.of(ScaleInProtection.begin(api, shutdown, time));
    }

    /**
     * Returns true if this node may take a slot that the master has left free.
     *
     * @param earlier the election at the start
     * @throws RollcallException if this node's health is unknown
     */
    private boolean isEligibleNow(InstanceIdentity self, Election earlier) {
        // A node that was in service does not retry, because the slot could end in the meantime.
        ElectionResult result = elector.elect(self, earlier.isEligible() ? Duration.ZERO : Elector.USUAL_RETRY);
        return switch (result) {
            case Elected(var latest) -> isInService(latest);
            case NotElected(var latest) -> isInService(latest);
            case InDoubt(var latest, var failure) -> assumeInService(earlier, latest, failure);
            case Unavailable(var failure) -> assumeInService(earlier, earlier, failure);
        };
    }

    private boolean isInService(Election election) {
        if (!election.isEligible()) {
            log.info(Skip.NOT_IN_SERVICE.message());
        }
        return election.isEligible();
    }

    /** Returns true if this node was last seen in service and the failure is transient. Otherwise it throws the failure. */
    private boolean assumeInService(Election earlier, Election latest, RollcallException failure) {
        boolean wasInService = earlier.isEligible() || latest.isEligible();
        if (!wasInService || !latest.mayBeInService() || !failure.isTransient()) {
            throw failure;
        }
        log.warn(failure.getMessage() + "; assuming last known state: in service");
        return true;
    }

    private void report(InstanceIdentity self, Election election) {
        Log of = Log.of(fleet);
        if (election.master() == null) {
            of.error(election.summary());
        } else if (election.self() == null) {
            of.error("this instance is not a member", "id", self.id(), "master", election.master());
        } else {
            String event = election.isMaster() ? "this instance is master" : "this instance is not master";
            of.info(event, "master", election.master(), "rule", election.rule(), "self", election.self());
        }
    }

    /**
     * Prints the members, their states, the master and the rule that chose it. It runs nothing and does not contact the store.
     *
     * @return 0 if this node is the master, and otherwise {@code --skip-exit-code}
     * @throws RollcallException if the master cannot be determined
     */
    public int explain(PrintStream out) {
        return explain(out, ElectionReport::text);
    }

    /** Does the same as {@link #explain(PrintStream)}, but prints one JSON object. */
    public int explainAsJson(PrintStream out) {
        return explain(out, ElectionReport::json);
    }

    private int explain(PrintStream out, Function<Election, String> format) {
        warnAboutSlot();
        Election election = switch (elector.elect(identity.get(), Duration.ZERO)) {
            case Elected(var certain) -> certain;
            case NotElected(var certain) -> certain;
            case InDoubt(var uncertain, var failure) -> {
                out.print(format.apply(uncertain));
                throw failure;
            }
            case Unavailable(var failure) -> throw failure;
        };
        out.print(format.apply(election));
        return election.isMaster() ? ExitCode.OK : options.skipExitCode;
    }
}
