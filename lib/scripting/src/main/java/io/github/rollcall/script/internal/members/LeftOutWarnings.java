package io.github.rollcall.script.internal.members;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.internal.SingleAttempt;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.InstanceCordons;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.loadbalancer.internal.cordon.RegionCordons;
import io.github.rollcall.maintenance.balancer.BalancerName;
import io.github.rollcall.maintenance.balancer.Balancers;
import io.github.rollcall.maintenance.cordon.CordonStore;
import io.github.rollcall.maintenance.cordon.PutBackAdvice;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Reports members that failed runs have left out to scripts that only read. Cron mails any output, so a failed read is not reported. Thread-safe. */
@NullMarked
final class LeftOutWarnings {
    private final Balancers balancers;
    private final CordonStore store;
    private final MemberLists lists;

    LeftOutWarnings(Balancers balancers, CordonStore store, MemberLists lists) {
        this.balancers = balancers;
        this.store = store;
        this.lists = lists;
    }

    /** Warns about the members that a loop over {@code instances} skips. */
    void afterListing(String balancer, List<String> ids) {
        for (InstanceCordons host :
                quietly(store::region).orElse(RegionCordons.NONE).instances()) {
            lists.leftOut(host, _ -> true)
                    .filter(one -> BalancerName.selects(balancer, one)
                            && !ids.contains(one.member().id()))
                    .forEach(one -> Log.of(one.balancer())
                            .warn(
                                    "instances() omits this member, because a script has left it out of service; "
                                            + PutBackAdvice.putBack(host, one),
                                    "member",
                                    one.member()));
        }
    }

    /**
     * Fails if an earlier run of a job has left this host out, because the host then cannot become the master and finish that job. It
     * only warns if the job has left another host out, or if another script has left this host out.
     */
    void checkJob(String job, String self) {
        Cordon.Task task = new Cordon.Task.Job(job);
        List<String> problems = new ArrayList<>();
        for (InstanceCordons host :
                quietly(store::region).orElse(RegionCordons.NONE).instances()) {
            boolean isSelf = host.id().equals(self);
            for (Placement one : stillOut(host, cordon -> cordon.origin().task().equals(task))) {
                if (isSelf) {
                    problems.add("an earlier run left " + one + " out of service; " + PutBackAdvice.putBack(host, one));
                } else {
                    warn("an earlier run of the job " + job + " left this member out of service; ", host, one);
                }
            }
            stillOut(host, cordon -> isSelf && !cordon.origin().task().equals(task))
                    .forEach(one -> warn("a script left this instance out; ", host, one));
        }
        if (!problems.isEmpty()) {
            throw new RollcallException(
                    ExitCode.TEMPORARY, "the job " + job + " cannot run here now, and " + String.join("; ", problems));
        }
    }

    private static void warn(String problem, InstanceCordons host, Placement one) {
        Log.of(one.balancer()).warn(problem + PutBackAdvice.putBack(host, one), "member", one.member());
    }

    private List<Placement> stillOut(InstanceCordons host, Predicate<Cordon> isWanted) {
        return lists.leftOut(host, isWanted).filter(this::isStillOut).toList();
    }

    /** A member whose load balancer cannot be read counts as out, unless the load balancer was deleted. */
    private boolean isStillOut(Placement placement) {
        try {
            return balancers
                            .named(placement.balancer())
                            .balancer()
                            .health(placement.member())
                            .state()
                    != MemberHealth.State.IN_SERVICE;
        } catch (RollcallException e) {
            Log.of(placement.balancer()).trace(e);
            return !AwsErrors.isNotFound(e);
        }
    }

    private static <T> Optional<T> quietly(Supplier<T> read) {
        try {
            return Optional.of(SingleAttempt.of(read));
        } catch (RollcallException e) {
            Log.of("ec2").debug("cannot look for members that a script left out: " + e.getMessage());
            return Optional.empty();
        }
    }
}
