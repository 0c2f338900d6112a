package io.github.rollcall.lbmanager;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.etcd.PrefixWatcher;
import io.github.rollcall.lbmanager.api.MemberSnapshot;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.process.ChangeHistory;
import io.github.rollcall.process.Metrics;
import io.github.rollcall.process.Status;
import io.github.rollcall.process.Status.Level;
import io.github.rollcall.tool.ReconcileQueue;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** What lbmanager is doing, for the page, {@code /status.json} and Prometheus. AWS is asked for the members' health only. */
record ManagerStatus(
        ReconcileLoop loop,
        DesiredState desired,
        PrefixWatcher watcher,
        AwsClients aws,
        ReconcileQueue<LoadBalancerState> healthReader,
        Duration resync,
        ChangeHistory history) {
    private static final String WAY_OUT =
            "put the keys back, restart with another limit, or see at the members why AWS refuses them";

    /** For people. @param restored why removals are suspended in every load balancer, or null */
    Status read(String role, String restored) {
        List<Status.Notice> notices = new ArrayList<>();
        if (restored != null) {
            notices.add(new Status.Notice(
                    Level.ERROR,
                    restored + ": removals are suspended",
                    "restart every copy with --accept-reset to resume"));
        }
        if (desired.malformedCount() > 0) {
            notices.add(new Status.Notice(
                    Level.ERROR, desired.malformedCount() + " malformed keys are ignored", "correct or delete them"));
        }
        boolean isActive = loop.active;
        if (isActive) {
            loop.problems().forEach(problem -> notices.add(new Status.Notice(Level.WARNING, problem.getMessage(), "")));
            loop.states().forEach(this::lookAtHealth);
        }
        // What it knew while it led is old.
        List<LoadBalancerState> states = loop.states().stream()
                .map(state -> isActive ? state : new LoadBalancerState(state.id))
                .sorted(Comparator.comparing(s -> s.id))
                .toList();
        for (LoadBalancerState state : states) {
            ChangePlan plan = state.plan;
            if (!plan.heldBack().isEmpty() && restored == null) {
                String what = plan.holdReason() + ": " + ChangePlan.words(plan.heldBack());
                notices.add(new Status.Notice(Level.ERROR, state.id + ": held back: " + what, WAY_OUT));
            }
        }
        List<Status.Subject> subjects = states.stream()
                .map(state -> subject(state, desired.members(state.id)))
                .toList();
        return new Status(role, notices, subjects, history.newestFirst());
    }

    /** A call, and so only while somebody looks, and no more often than AWS is read otherwise; it shows at the next look. */
    private void lookAtHealth(LoadBalancerState state) {
        Instant due = state.healthAsOf.plus(resync);
        if (due.isBefore(Instant.now())) {
            healthReader.add(state);
        }
        if (due.plus(resync).isBefore(Instant.now())) {
            // Nobody has looked lately: what is known is old.
            state.health = Map.of();
        }
    }

    /** A load balancer. @param wanted by its keys */
    static Status.Subject subject(LoadBalancerState state, DesiredMembers wanted) {
        MemberSnapshot actual = state.readable();
        RollcallException problem = state.problem();
        Set<Member> desiredMembers = actual == null ? wanted.members() : actual.complete(wanted.members());
        Set<Member> registered = actual == null ? Set.of() : actual.members();
        List<Status.Member> members = Stream.of(desiredMembers, registered, state.health.keySet())
                .flatMap(Set::stream)
                .distinct()
                .sorted(Comparator.comparing(Member::toString))
                .map(member -> member(state, member, desiredMembers.contains(member), actual))
                .toList();
        String memberClass = wanted.isEmpty() ? "no keys" : wanted.memberClass().word();
        String summary = memberClass + ", " + desiredMembers.size() + " wanted, "
                + (actual == null ? "those registered are not known" : registered.size() + " registered");
        Level level = problem == null && state.plan.heldBack().isEmpty() ? Level.OK : Level.ERROR;
        String failure = problem == null ? "" : problem.getMessage();
        return new Status.Subject(state.id.toString(), level, summary, members, failure, state.retryAt);
    }

    /** @param actual null where it is not known */
    private static Status.Member member(
            LoadBalancerState state, Member member, boolean isWanted, MemberSnapshot actual) {
        Boolean present = actual == null ? null : (Boolean) actual.members().contains(member);
        MemberHealth now = state.health.get(member);
        String why = now == null ? "" : now.description();
        if (state.plan.heldBack().contains(member)) {
            why = "held back: " + state.plan.holdReason();
        } else if (present == null || !present) {
            RollcallException refusal = state.refusals.reasons().get(member);
            why = refusal == null ? why : refusal.getMessage();
        }
        boolean isRight = (present == null || present == isWanted)
                && (!isWanted || now == null || now.state() == MemberHealth.State.IN_SERVICE);
        String words = now == null ? "" : now.state().words();
        return new Status.Member(member.toString(), isWanted, present, isRight ? Level.OK : Level.WARNING, words, why);
    }

    void addTo(Metrics metrics) {
        Metrics.Each<LoadBalancerState> each =
                new Metrics.Each<>("load_balancer", loop::states, state -> state.id.toString());
        metrics.gauge("rollcall_lb_desired_members", "Members that keys ask for", each, s -> desired.members(s.id)
                .members()
                .size());
        metrics.gauge(
                "rollcall_lb_actual_members",
                "Members registered, as last read",
                each,
                s -> s.readable() == null ? 0 : s.readable().members().size());
        metrics.gauge("rollcall_lb_held_back_changes", "Removals that a guard holds back", each, s -> s.plan.heldBack()
                .size());
        metrics.gauge(
                "rollcall_lb_last_success_timestamp_seconds",
                "When the load balancer was last seen as its keys want it, or changed",
                each,
                s -> s.lastSuccess.toEpochMilli() / 1_000.0);
        metrics.counter("rollcall_lb_changes_total", "Changes sent to AWS", each, s -> s.changes.get());
        metrics.counter("rollcall_lb_failures_total", "Changes and readings that failed", each, s -> s.failures.get());
        metrics.gauge("rollcall_leader", "1 if this copy acts, 0 if it stands by", () -> loop.active ? 1 : 0);
        metrics.gauge("rollcall_malformed_keys", "Keys that are ignored", desired::malformedCount);
        metrics.gauge(
                "rollcall_etcd_last_seen_timestamp_seconds",
                "When etcd last answered",
                () -> watcher.lastContact().toEpochMilli() / 1_000.0);
        metrics.awsCalls(aws.calls());
    }
}
