package io.github.rollcall.containers.deploy;

import static java.util.function.Predicate.not;

import io.github.rollcall.containers.discovery.Announcement;
import io.github.rollcall.containers.discovery.DrainingName;
import io.github.rollcall.containers.replica.Replica;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * The steps of one deployment. It stores nothing, so after an interruption every running replica counts as old. It changes only the
 * replicas that it found at its start or has created.
 */
@NullMarked
public final class Deployment {
    private final Service service;
    private final ServiceHost host;
    private final StepWait wait;
    private final Log log;

    public Deployment(Service service) {
        this.service = service;
        this.host = service.host();
        this.wait = service.waiting();
        this.log = service.log();
    }

    /**
     * Returns only if the new replicas have replaced the old replicas.
     *
     * @throws RollcallException with a message that says which replicas remain
     */
    public void run() {
        wait.until(host::tryLock);
        Handover.Forward handover = create();
        try {
            startAndVerify(handover);
        } catch (RollcallException e) {
            throw failure(e, () -> rollBack(handover.plan()));
        }
        try {
            withdraw(handover);
            remove(handover);
            requireThatAllStillWork(handover.plan());
        } catch (RollcallException e) {
            throw failure(e, () -> keepRemaining(handover));
        }
        log.info("deployed", "replicas", names(handover.plan().created()));
    }

    /** Creates the new replicas, and removes them again unless they may start. */
    private Handover.Forward create() {
        Preparation preparation = new Preparation(service, this::report);
        try {
            int count = preparation.total() - preparation.existing().size();
            log.info("creating the new replicas", "count", count);
            host.create(preparation.total());
            return new Handover.Forward(preparation.existing(), preparation.judgeCreated());
        } catch (RollcallException e) {
            service.attempt("remove the created replicas", preparation::discard);
            throw e;
        }
    }

    private void startAndVerify(Handover.Forward handover) {
        Predicate<Replica> isOld = handover::isGoing;
        // Compose would start a stopped replica again with its old configuration.
        host.remove(service.select(isOld.and(one -> one.state().isStopped())));
        // An interrupted run can leave a renamed replica that serves. The daemon would withdraw it for an unverified
        // release.
        Predicate<Replica> isRenamed = isOld.and(Replica::isRenamed);
        if (!service.select(isRenamed).isEmpty()
                && !service.observe(isRenamed, isOld.and(not(isRenamed)))
                        .replacement(1, handover.plan().idleTargets())
                        .isClear()) {
            service.restoreNames(isOld);
        }
        // The files can have changed during a long build.
        int total = host.replicas().size();
        service.requireThatNothingStops(total);
        log.info("starting the new replicas");
        boolean isVerified = service.isVerified(handover.plan().created())
                && handover.plan().aws().cordons().isEmpty();
        host.start(total);
        wait.until(
                () -> handover.replacement(observe(handover)),
                service.request().overlap(),
                "the new replicas are " + (isVerified ? "in service" : "healthy"));
    }

    /** Renames one replica at a time, because lbmanager's {@code --max-removals} could hold back a larger change. */
    private void withdraw(Handover handover) {
        List<Replica> going = service.select(handover::isGoing);
        if (!going.isEmpty()) {
            log.info("withdrawing", "replicas", names(going));
        }
        for (Replica replica : going.stream().filter(not(Replica::isRenamed)).toList()) {
            wait.until(() -> {
                HandoverRule now = observe(handover);
                return handover.guard(now).and(now.deregistrationOfRenamed());
            });
            host.rename(replica, replica.name() + DrainingName.SUFFIX);
        }
    }

    /** Waits for the drain, and then stops the going replicas together. */
    private void remove(Handover handover) {
        List<Replica> going = service.select(handover::isGoing);
        if (going.isEmpty()) {
            return;
        }
        List<Replica> staying = service.select(handover::isStaying);
        boolean isVerified = service.isVerified(going) || (service.request().adopt() && service.isVerified(staying));
        List<Announcement> departing = new HandoverRule(
                        going, staying, handover.plan().aws())
                .departingMembers()
                .toList();
        wait.until(
                () -> {
                    HandoverRule now = observe(handover);
                    return handover.guard(now).and(now.deregistration());
                },
                handover.hold(service.lingerFor(departing).linger()),
                isVerified ? "these replicas are deregistered" : "these replicas can still get requests");
        wait.requireNoSignal();
        going.forEach(replica -> log.info("removing", "replica", DrainingName.original(replica.name())));
        host.remove(going);
    }

    private void requireThatAllStillWork(DeploymentPlan plan) {
        if (service.select(one -> plan.isNew(one) && !one.hasFailed()).size()
                < plan.created().size()) {
            throw new RollcallException(ExitCode.TEMPORARY, "a new replica failed after the old replicas were removed");
        }
    }

    /** Removes the new replicas unless they may be needed, and returns the outcome in words. */
    private String rollBack(DeploymentPlan plan) {
        Handover back = new Handover.Back(plan);
        try {
            service.restoreNames(back::isStaying);
            if (wait.shutdown().isRequested()) {
                return "all replicas were kept; " + remedy(plan);
            }
            saveEvidence(plan::isNew);
            if (service.select(back::isStaying).isEmpty()) {
                return "the new replicas were kept, because the service has no others; " + remedy(plan);
            }
            host.remove(service.select(one -> plan.isNew(one) && !one.state().isUp()));
            Clearance redundancy = back.guard(observe(back));
            if (!redundancy.isClear()) {
                return "the new replicas were kept, because they may be needed (" + redundancy.reason() + "); "
                        + remedy(plan);
            }
            withdraw(back);
            remove(back);
            return "the new replicas were removed, and the old replicas were kept";
        } catch (RollcallException e) {
            log.error("cannot roll back: " + e.getMessage());
            announceAgain(back);
            return "all remaining replicas were kept; " + remedy(plan);
        }
    }

    /** Ends a deployment that has failed after the overlap, and returns the outcome in words. */
    private String keepRemaining(Handover.Forward handover) {
        announceAgain(handover);
        saveEvidence(one -> handover.isStaying(one) && one.hasFailed());
        String keys = "if you have deleted the key of a replica that still runs, write it again; ";
        return "all remaining replicas were kept; " + (service.request().adopt() ? keys : "") + remedy(handover.plan());
    }

    private void announceAgain(Handover handover) {
        service.attempt("restore the replicas' names", () -> service.restoreNames(handover::isGoing));
    }

    /** Saves the log of one of these replicas, and prefers a replica that has failed. */
    private void saveEvidence(Predicate<Replica> which) {
        service.attempt(
                "save the log",
                () -> service.select(which).stream()
                        .max(Comparator.comparing(Replica::hasFailed))
                        .ifPresent(replica -> host.saveEvidence(replica).forEach(log::warn)));
    }

    private HandoverRule observe(Handover handover) {
        return service.observe(handover::isGoing, handover::isStaying);
    }

    private void report(Objection objection) {
        if (objection.isRefusal()) {
            log.error(objection.sentence());
        } else {
            log.warn(objection.sentence());
        }
    }

    /** Logs the cause at once, because the recovery can take minutes. */
    private RollcallException failure(RollcallException cause, Supplier<String> recovery) {
        log.error(cause.getMessage());
        return new RollcallException(ExitCode.TEMPORARY, "the deployment failed; " + recovery.get(), cause);
    }

    private static String remedy(DeploymentPlan plan) {
        boolean hasNumber =
                plan.request().replicas().or(plan.definition()::replicas).isPresent();
        return "correct any cause above, and run the command again"
                + (hasNumber ? "" : " with --replicas " + plan.created().size());
    }

    private static String names(List<Replica> replicas) {
        return replicas.stream().map(one -> DrainingName.original(one.name())).collect(Collectors.joining(","));
    }
}
