package io.github.rollcall.script.internal.access;

import io.github.rollcall.aws.internal.polling.Polling;
import io.github.rollcall.loadbalancer.LoadBalancer;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.script.Registration;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Takes members out of their load balancers and puts them back. A load balancer that fails does not stop the others. */
@NullMarked
public final class Traffic {
    /** A member whose change AWS has accepted. */
    private record Changed(Registration registration, LoadBalancer balancer) {
        Member member() {
            return new Member(registration.id(), registration.port());
        }

        Log log() {
            return Log.of(registration.balancer());
        }
    }

    private final Balancers balancers;
    private final List<RollcallException> failures = new ArrayList<>();

    private Traffic(Balancers balancers) {
        this.balancers = balancers;
    }

    /** Deregisters all members first, so that they drain at the same time. */
    public static void takeOut(Balancers balancers, List<Registration> members, Duration timeout) {
        Traffic traffic = new Traffic(balancers);
        List<Changed> changed =
                traffic.change(members, "deregistered", one -> one.balancer().deregister(List.of(one.member())));
        long start = System.nanoTime();
        for (Changed one : changed) {
            traffic.await(one, "drained", Traffic::isOut, start, timeout);
        }
        traffic.throwFailures();
    }

    /** A member that was already draining is left out, and one that was unhealthy only has to be registered again. */
    public static void putBack(Balancers balancers, List<Registration> members, Duration timeout) {
        Traffic traffic = new Traffic(balancers);
        List<Changed> changed = traffic.register(members);
        long start = System.nanoTime();
        for (Changed one : changed) {
            String goal = one.registration().isHealthy() ? "in service" : "listed";
            traffic.await(one, goal, health -> isBack(one, health), start, timeout);
        }
        traffic.throwFailures();
    }

    /** Runs the work only after the drain. The members return after a failed drain, and stay out after failed work. */
    public static void whileOut(Balancers balancers, List<Registration> members, Duration timeout, Runnable work) {
        try {
            takeOut(balancers, members, timeout);
        } catch (RollcallException notDrained) {
            throw afterReturning(balancers, members, timeout, notDrained);
        }
        try {
            work.run();
        } catch (RuntimeException | Error e) {
            members.forEach(member -> Log.of(member.balancer()).warn("stays out", "member", member.member()));
            throw e;
        }
        putBack(balancers, members, timeout);
    }

    private static RollcallException afterReturning(
            Balancers balancers, List<Registration> members, Duration timeout, RollcallException notDrained) {
        // The AWS SDK makes no request on an interrupted thread.
        boolean wasInterrupted = Thread.interrupted();
        String outcome = "the members were put back";
        try {
            putBack(balancers, members, timeout);
        } catch (RollcallException e) {
            outcome = String.valueOf(e.getMessage());
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
        return new RollcallException(notDrained.exit(), notDrained.getMessage() + "; " + outcome, notDrained);
    }

    /** A classic load balancer reports an unhealthy member as out of service before and after its deregistration. */
    private static boolean isOut(MemberHealth health) {
        return health.state() == State.ABSENT || health.state() == State.UNUSED;
    }

    /** AWS ignores the registration of an address that is still draining, so an absent member is registered again. */
    private static boolean isBack(Changed one, MemberHealth health) {
        if (health.state() == State.ABSENT) {
            one.balancer().register(List.of(one.member()));
        }
        return one.registration().isHealthy() ? health.state() == State.IN_SERVICE : health.isRegistered();
    }

    private List<Changed> register(List<Registration> members) {
        for (Registration member : members) {
            if (member.state() == State.DRAINING) {
                Log.of(member.balancer()).warn("stays out, because it was already draining", "member", member.member());
            }
        }
        return change(
                members.stream().filter(one -> one.state() != State.DRAINING).toList(),
                "registered",
                one -> one.balancer().register(List.of(one.member())));
    }

    private List<Changed> change(List<Registration> members, String event, Consumer<Changed> request) {
        List<Changed> changed = new ArrayList<>();
        for (Registration member : members) {
            try {
                Changed one = new Changed(member, Patience.forRequest().get(() -> balancers.named(member.balancer())));
                Patience.forRequest().run(() -> request.accept(one));
                one.log().info(event, "member", one.member());
                changed.add(one);
            } catch (RollcallException e) {
                fail(member, e.exit(), "was not " + event + ": " + e.getMessage());
            }
        }
        return changed;
    }

    private void await(Changed one, String goal, Predicate<MemberHealth> isReached, long start, Duration timeout) {
        Polling polling = Polling.ofReads();
        OutageLog outage = new OutageLog(one.log());
        while (true) {
            String last;
            try {
                MemberHealth health = polling.call(() -> one.balancer().health(one.member()));
                outage.recovered();
                if (isReached.test(health)) {
                    one.log().info(goal, "member", one.member());
                    return;
                }
                last = health.words();
            } catch (RollcallException e) {
                if (!e.isTransient()) {
                    fail(one.registration(), e.exit(), "is not known to be " + goal + ": " + e.getMessage());
                    return;
                }
                outage.failed(e, "retrying");
                last = String.valueOf(e.getMessage());
            }
            Duration left = timeout.minusNanos(System.nanoTime() - start);
            if (left.isNegative()) {
                fail(one.registration(), ExitCode.TEMPORARY, "is not " + goal + " in time (" + last + ")");
                return;
            }
            Duration pause = polling.nextPause();
            Patience.sleep(pause.compareTo(left) < 0 ? pause : left.plusMillis(1));
        }
    }

    private void fail(Registration member, int exit, String problem) {
        failures.add(new RollcallException(exit, member.balancer() + ": " + member.member() + " " + problem));
    }

    private void throwFailures() {
        if (!failures.isEmpty()) {
            throw new RollcallException(
                    failures.stream()
                            .map(RollcallException::exit)
                            .max(Comparator.naturalOrder())
                            .orElseThrow(),
                    failures.stream().map(RollcallException::getMessage).collect(Collectors.joining("; ")));
        }
    }
}
