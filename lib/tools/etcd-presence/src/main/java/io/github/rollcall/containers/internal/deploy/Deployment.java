package io.github.rollcall.containers.internal.deploy;

import static java.util.function.Predicate.not;

import io.github.rollcall.containers.internal.rules.Announcement;
import io.github.rollcall.containers.internal.rules.DrainingName;
import io.github.rollcall.loadbalancer.internal.TrafficRule;
import io.github.rollcall.membership.internal.MemberSource;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The steps of one deployment. It stores nothing, so after an interruption every running replica counts as old. It changes only the
 * replicas that it found at its start or has created.
 */
@NullMarked
public final class Deployment {
    private static final String IF_NOT_IN_SERVICE =
            "if the replica is not registered, check that etcd-presence and lbmanager run,"
                    + " and that this command has the daemon's --instance-id, --host-ip and --network";
    private static final String IF_STILL_REGISTERED =
            "check that the running etcd-presence is 0.17.0 or later, and see lbmanager's log:"
                    + " AWS may be failing, or --min-members, --max-removals or --policy may hold the removal back";

    private final ServiceHost host;
    private final MemberSource aws;
    private final DeployRequest request;
    private final StepWait wait;
    private final Log log;

    public Deployment(ServiceHost host, MemberSource aws, DeployRequest request, StepWait wait) {
        this.host = host;
        this.aws = aws;
        this.request = request;
        this.wait = wait;
        this.log = wait.log();
    }

    /**
     * Returns only if the new replicas have replaced the old replicas.
     *
     * @throws RollcallException with a message that says which replicas remain
     */
    public void run(ServiceDefinition definition) {
        List<Replica> existing = host.replicas();
        DeploymentPlan plan = prepare(definition, existing);
        Predicate<Replica> isOld = among(existing);
        Predicate<Replica> isNew = among(plan.created());
        int count = plan.created().size();
        Set<String> idle = plan.idleTargets();
        boolean hasNumber = request.replicas().or(definition::replicas).isPresent();
        String remedy =
                "correct any cause above, and run the command again" + (hasNumber ? "" : " with --replicas " + count);
        try {
            start(isOld, idle);
            wait.until(
                    () -> observe(isOld, isNew).replacement(count, idle),
                    request.overlap(),
                    isVerified(plan.created()) ? "the new replicas are in service" : "the new replicas are healthy",
                    IF_NOT_IN_SERVICE);
        } catch (RollcallException e) {
            log.error(e.getMessage());
            throw failure(rollBack(isNew, remedy), e);
        }
        try {
            retire(isOld, isNew, request.linger(), now -> now.replacement(count, idle)
                    .required());
            if (select(isNew.and(not(Replica::hasFailed))).size() < count) {
                throw new RollcallException(
                        ExitCode.TEMPORARY, "a new replica failed after the old replicas were removed");
            }
        } catch (RollcallException e) {
            log.error(e.getMessage());
            attempt("save the log", () -> select(isNew.and(Replica::hasFailed)).stream()
                    .findFirst()
                    .ifPresent(this::report));
            String keys =
                    request.adopt() ? "if you have deleted the key of a replica that still runs, write it again; " : "";
            throw failure("all remaining replicas were kept; " + keys + remedy, e);
        }
        log.info("deployed", "replicas", names(plan.created()));
    }

    /** Creates the new replicas, and removes them again unless they may start. */
    private DeploymentPlan prepare(ServiceDefinition definition, List<Replica> existing) {
        int count = DeploymentPlan.count(definition, existing, request);
        List<String> sidecars =
                existing.stream().flatMap(one -> host.sidecars(one).stream()).toList();
        if (!sidecars.isEmpty()) {
            throw DeploymentPlan.refusal(
                    String.join(", ", sidecars) + " would stay in the network namespace of a removed replica;"
                            + " replace network_mode with a network, and apply that change with docker compose up, which causes a gap");
        }
        requireThatNothingStops(existing.size() + count);
        Predicate<Replica> isCreated = not(among(existing)).and(one -> one.state() == Replica.State.CREATED);
        try {
            log.info("creating the new replicas", "count", count);
            host.create(existing.size() + count);
            HandoverRule now = observe(among(DeploymentPlan.previousRelease(existing)), isCreated);
            if (now.staying().size() != count) {
                throw new RollcallException(
                        ExitCode.TEMPORARY, "another client has changed the service's replicas; run the command again");
            }
            DeploymentPlan plan = new DeploymentPlan(now.going(), now.staying(), now.aws(), request);
            if (!plan.refusals().isEmpty()) {
                plan.refusals().forEach(log::error);
                throw DeploymentPlan.refusal("the release was refused, and no replica was started or stopped");
            }
            warn(definition, plan);
            wait.requireNoSignal();
            return plan;
        } catch (RollcallException e) {
            attempt("remove the created replicas", () -> select(isCreated).forEach(host::remove));
            throw e;
        }
    }

    /** Even with {@code --no-recreate}, Compose stops every container of a network that has changed. */
    private void requireThatNothingStops(int total) {
        List<String> stopped = host.wouldStop(total);
        if (!stopped.isEmpty()) {
            throw DeploymentPlan.refusal(
                    "Compose would stop " + String.join(", ", stopped)
                            + ", probably to recreate a changed network; check --file and --env-file, or add a new network instead of changing the old one");
        }
    }

    private void warn(ServiceDefinition definition, DeploymentPlan plan) {
        plan.warnings().forEach(log::warn);
        definition.skippedJobs().forEach(job -> log.warn("this command does not run " + job));
        if (Replica.members(plan.old()).isEmpty()) {
            attempt("find the services that depend on this one", () -> host.announcedClients()
                    .forEach(client -> log.warn(
                            "the announced service " + client + " depends on this service, whose addresses will change;"
                                    + " if it resolves them only at its start, as nginx does, its requests will fail;"
                                    + " see docs/etcd-presence-reference.md#a-service-behind-a-proxy")));
        }
    }

    private void start(Predicate<Replica> isOld, Set<String> idle) {
        // Compose would start a stopped replica again with its old configuration.
        select(isOld.and(one -> one.state().isStopped())).forEach(host::remove);
        // An interrupted run can leave a renamed replica that serves. The daemon would withdraw it for an unverified
        // release.
        Predicate<Replica> isRenamed = isOld.and(Replica::isWithdrawn);
        if (!select(isRenamed).isEmpty()
                && !observe(isRenamed, isOld.and(not(isRenamed)))
                        .replacement(1, idle)
                        .isClear()) {
            restore(isOld);
        }
        // The files can have changed during a long build.
        int total = host.replicas().size();
        requireThatNothingStops(total);
        log.info("starting the new replicas");
        host.start(total);
    }

    /** Removes the new replicas unless they may be needed, and returns the outcome in words. */
    private String rollBack(Predicate<Replica> isNew, String remedy) {
        try {
            restore(not(isNew));
            if (wait.shutdown().isRequested()) {
                return "all replicas were kept; " + remedy;
            }
            attempt("save the log", () -> select(isNew).stream()
                    .max(Comparator.comparing(Replica::hasFailed))
                    .ifPresent(this::report));
            if (select(not(isNew)).isEmpty()) {
                return "the new replicas were kept, because the service has no others; " + remedy;
            }
            select(isNew.and(one -> !one.state().isUp())).forEach(host::remove);
            Clearance redundancy = observe(isNew, not(isNew)).redundancy();
            if (!redundancy.isClear()) {
                return "the new replicas were kept, because they may be needed (" + redundancy.reason() + "); "
                        + remedy;
            }
            // A lagging response can show a new replica as absent although it has just been registered.
            retire(isNew, not(isNew), request.linger().plus(TrafficRule.VISIBLE_WITHIN), HandoverRule::redundancy);
            return "the new replicas were removed, and the old replicas were kept";
        } catch (RollcallException e) {
            log.error("cannot roll back: " + e.getMessage());
            return "all remaining replicas were kept; " + remedy;
        }
    }

    /** Withdraws replicas and removes them after their drain. If that fails or the guard objects, they are announced again. */
    private void retire(
            Predicate<Replica> isGoing,
            Predicate<Replica> isStaying,
            Duration linger,
            Function<HandoverRule, Clearance> guard) {
        List<Replica> going = select(isGoing);
        if (going.isEmpty()) {
            return;
        }
        Supplier<Clearance> mayStop = () -> {
            HandoverRule now = observe(isGoing, isStaying);
            return guard.apply(now).and(now.deregistration());
        };
        Supplier<Clearance> mayWithdraw = () -> {
            HandoverRule now = observe(isGoing, isStaying);
            return guard.apply(now).and(now.deregistrationOfWithdrawn());
        };
        boolean isVerified = isVerified(going) || (request.adopt() && isVerified(select(isStaying)));
        try {
            log.info("withdrawing", "replicas", names(going));
            // lbmanager's --max-removals could hold back a change that removes several replicas.
            for (Replica replica : select(isGoing.and(not(Replica::isWithdrawn)))) {
                wait.until(mayWithdraw, Duration.ZERO, "", IF_STILL_REGISTERED);
                host.rename(replica, replica.name() + DrainingName.SUFFIX);
            }
            wait.until(
                    mayStop,
                    linger,
                    isVerified ? "these replicas are deregistered" : "these replicas can still get requests",
                    IF_STILL_REGISTERED);
            for (Replica replica : going) {
                // The previous stop can have taken a whole grace period.
                wait.until(() -> mayStop.get().required());
                log.info("removing", "replica", DrainingName.original(replica.name()));
                host.remove(replica);
            }
        } catch (RollcallException e) {
            attempt("restore the replicas' names", () -> restore(isGoing));
            throw e;
        }
    }

    private void restore(Predicate<Replica> which) {
        select(which.and(Replica::isWithdrawn)).forEach(one -> host.rename(one, DrainingName.original(one.name())));
    }

    private HandoverRule observe(Predicate<Replica> isGoing, Predicate<Replica> isStaying) {
        List<Replica> all = host.replicas();
        List<Replica> going = all.stream().filter(isGoing).toList();
        List<Replica> staying = all.stream().filter(isStaying).toList();
        Stream<Announcement> members = HandoverRule.membersToRead(going, staying)
                .filter(member -> !request.unverified().contains(member.balancerName()));
        return new HandoverRule(going, staying, MemberStates.read(aws, members));
    }

    private boolean isVerified(List<Replica> replicas) {
        return !request.unverified().containsAll(Replica.targets(replicas));
    }

    private void report(Replica replica) {
        host.saveEvidence(replica).forEach(log::warn);
    }

    /** Runs a step whose failure must not hide the result of the deployment. */
    private void attempt(String what, Runnable step) {
        try {
            step.run();
        } catch (RollcallException e) {
            log.warn("cannot " + what + ": " + e.getMessage());
        }
    }

    private List<Replica> select(Predicate<Replica> which) {
        return host.replicas().stream().filter(which).toList();
    }

    private static Predicate<Replica> among(List<Replica> replicas) {
        return one -> replicas.stream().anyMatch(other -> other.id().equals(one.id()));
    }

    private static String names(List<Replica> replicas) {
        return replicas.stream().map(one -> DrainingName.original(one.name())).collect(Collectors.joining(","));
    }

    private static RollcallException failure(String outcome, RollcallException cause) {
        return new RollcallException(ExitCode.TEMPORARY, "the deployment failed; " + outcome, cause);
    }
}
