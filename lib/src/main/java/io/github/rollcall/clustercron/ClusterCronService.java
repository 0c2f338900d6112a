package io.github.rollcall.clustercron;

import io.github.rollcall.clustercron.CronOptions.OnError;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RetryPolicies;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.TextTable;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * One start of a job by this node's cron: is this node master ({@link MasterElection}), has it the slot ({@link
 * SlotClaim}), then run ({@link CommandRunner}). Not thread-safe; for one run.
 */
public final class ClusterCronService {
    /** The exit code of a node whose turn it is not. */
    private static final int NOT_ITS_TURN = 1;

    /**
     * All nodes of a fleet ask in the same second, and AWS answers some 40 calls at once and 10 a second. Those that it throttles
     * ask again within this time, which ends before the next run of a job that runs each minute.
     */
    private static final Duration PATIENCE = Duration.ofSeconds(50);

    private static final RetryPolicies RETRY = new RetryPolicies(Duration.ofSeconds(5), Duration.ofSeconds(20));

    private final CronOptions options;
    private final String loadBalancer;
    private final Supplier<InstanceIdentity> identity;
    private final Supplier<List<MemberHealth>> health;
    private final Supplier<EtcdConnection> etcd;
    /** By the clock that this node's cron goes by. */
    private final Instant start = Instant.now();
    /** Null without {@code --slot}. */
    private final CronSlot slot;

    private final Shutdown shutdown;
    private final CommandRunner command;
    private String instance = "an unknown instance";
    /** By AWS's last answer, also one that has the master's health in doubt; null before. */
    private MasterElection election;

    private final Log log = Log.of("clustercron");

    /**
     * @param health the members', from AWS or a {@link HealthCache}
     * @param etcd called only where a slot is asked for
     * @throws RollcallException usage, where the options do not go together
     */
    public ClusterCronService(
            CronOptions options,
            Supplier<InstanceIdentity> identity,
            Supplier<List<MemberHealth>> health,
            Supplier<EtcdConnection> etcd,
            Shutdown shutdown) {
        options.check();
        this.options = options;
        loadBalancer = options.loadBalancer();
        this.identity = identity;
        this.health = health;
        this.etcd = etcd;
        this.shutdown = shutdown;
        slot = options.slot == null ? null : CronSlot.at(start, options.job(), options.slot);
        // Later it might run twice.
        Instant latestStart = slot == null ? Instant.MAX : slot.latestStart();
        command = new CommandRunner(options.command(), options.output, options.timeout, latestStart, shutdown);
    }

    /**
     * Runs the command if it is this node's turn; logs errors. @return its exit code, or 0, 1 or the error's
     * @throws RollcallException for a mistake in the options or in clustercron.ini
     */
    public int run() {
        try {
            elect(PATIENCE);
        } catch (RollcallException e) {
            // Where it is the master's health that is in doubt, this node's is not.
            boolean mayStandBy = options.grace != null && election != null && election.isEligible();
            if (!mayStandBy || options.onError == OnError.run || shutdown.isRequested()) {
                return unanswered(e, this::runAsMaster);
            }
            log.warn(e.getMessage() + "; standing by (--grace)");
        }
        if (shutdown.isRequested()) {
            return command.stopped();
        }
        report();
        if (election.isMaster()) {
            return runAsMaster();
        }
        // Where no node is in service, as in a deployment, one that is when the grace is over takes the slot.
        if (options.grace == null || election.master() != null && !election.isEligible()) {
            return NOT_ITS_TURN;
        }
        return runInSlot(start.plus(options.grace), this::isEligibleNow, () -> {
            log.error("not run: this node is not master");
            return NOT_ITS_TURN;
        });
    }

    /** The exit code where AWS or etcd gives no answer. @param run what {@code --on-error run} does then */
    private int unanswered(RollcallException e, IntSupplier run) {
        if (shutdown.isRequested()) {
            return command.stopped();
        }
        if (e.exit() == ExitCode.USAGE || e.exit() == ExitCode.DATA) {
            // A mistake in options or clustercron.ini is no missing answer: each node would run the job, or none.
            throw e;
        }
        log.trace(e);
        log.error(e.getMessage() + (options.onError == OnError.fail ? "" : " (--on-error " + options.onError + ")"));
        return switch (options.onError) {
            case skip -> NOT_ITS_TURN;
            case run -> run.getAsInt();
            case fail -> e.exit();
        };
    }

    private int runAsMaster() {
        return slot == null ? command.run() : runInSlot(Instant.EPOCH, () -> true, command::run);
    }

    /**
     * @param opensAt from when on this node may take the slot; until then it stands by, and goes once another has it
     * @param isEligible whether this node may take it still; asked right before
     * @param withoutEtcd what {@code --on-error run} does where there is no answer, before the command has begun
     */
    private int runInSlot(Instant opensAt, BooleanSupplier isEligible, IntSupplier withoutEtcd) {
        try (EtcdConnection connection = etcd.get();
                SlotClaim claim = new SlotClaim(connection, slot, instance, shutdown)) {
            boolean isOurs = claim.isFreeUntil(opensAt) && isEligible.getAsBoolean() && claim.claim();
            return isOurs ? claim.run(command) : shutdown.isRequested() ? command.stopped() : NOT_ITS_TURN;
        } catch (RollcallException e) {
            return unanswered(e, withoutEtcd);
        }
    }

    /** Whether this node may take a slot that the master has not taken. */
    private boolean isEligibleNow() {
        boolean wasEligible = election.isEligible();
        try {
            // One that was in service need not wait for an answer: the slot may be over by then.
            elect(wasEligible ? Duration.ZERO : PATIENCE);
        } catch (RollcallException e) {
            boolean isKnown = wasEligible || election.isEligible();
            if (!isKnown || !election.mayBeInService() || !e.isTransient()) {
                throw e;
            }
            log.warn(e.getMessage() + "; assuming last known state: in service");
            return true;
        }
        if (!election.isEligible()) {
            log.info("left to a healthy node: this one is not in service");
        }
        return election.isEligible();
    }

    // --- who is master

    /** @param patience with an AWS that throttles, or cannot tell the health of the one that may be master */
    private void elect(Duration patience) {
        InstanceIdentity self = identity.get();
        instance = self.id();
        long giveUpAt = shutdown.nanoTime() + patience.toNanos();
        try {
            RETRY.retry(
                    f -> f.exit() == ExitCode.TEMPORARY,
                    pause -> giveUpAt - shutdown.nanoTime() > pause.toNanos() && shutdown.sleepUnlessStopped(pause),
                    new OutageLog(Log.of(loadBalancer)),
                    () -> {
                        election = MasterElection.of(health.get(), self, options.spread);
                        return election.certain();
                    });
        } catch (RollcallException e) {
            throw new RollcallException(e.exit(), loadBalancer + ": " + e.getMessage(), e);
        }
    }

    private void report() {
        Log of = Log.of(loadBalancer);
        if (election.master() == null) {
            of.error(election.summary());
        } else if (election.self() == null) {
            of.error("this instance is not a member", "id", instance, "master", election.master());
        } else {
            String isOrNot = election.isMaster() ? "is" : "is not";
            Object[] why = {"master", election.master(), "rule", election.rule(), "self", election.self()};
            of.info("this instance " + isOrNot + " master", why);
        }
    }

    /**
     * Prints the members, their states, the choice and why. Runs nothing.
     * @return the exit code, as without a command @throws RollcallException where AWS gives no answer
     */
    public int explain(PrintStream out) {
        RollcallException doubt = null;
        try {
            elect(Duration.ZERO);
        } catch (RollcallException e) {
            if (election == null) {
                throw e;
            }
            doubt = e;
        }
        TextTable table = new TextTable("MEMBER", "STATE", "AWS SAYS", "CHOSEN", "THIS");
        for (MemberHealth health : election.members()) {
            String id = health.member().id();
            table.row(
                    health.member().toString(),
                    health.state().words(),
                    health.words(),
                    id.equals(election.master()) ? "master" : null,
                    id.equals(election.self()) ? "this instance" : null);
        }
        out.print(table);
        if (doubt != null) {
            throw doubt;
        }
        out.println(election.summary());
        if (election.self() == null) {
            out.println("this instance is not a member");
        }
        return election.isMaster() ? ExitCode.OK : NOT_ITS_TURN;
    }
}
