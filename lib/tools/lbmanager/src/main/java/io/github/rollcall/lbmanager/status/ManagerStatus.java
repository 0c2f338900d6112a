package io.github.rollcall.lbmanager.status;

import io.github.rollcall.lbmanager.ChangePlan;
import io.github.rollcall.lbmanager.keys.KeyIndex;
import io.github.rollcall.lbmanager.keys.MalformedKeys;
import io.github.rollcall.lbmanager.keys.ManagerRemedies;
import io.github.rollcall.lbmanager.reconcile.LoadBalancerSnapshot;
import io.github.rollcall.lbmanager.reconcile.MemberNames;
import io.github.rollcall.lbmanager.reconcile.Observation;
import io.github.rollcall.lbmanager.reconcile.ReconcileLoop;
import io.github.rollcall.lbmanager.reconcile.Refusals;
import io.github.rollcall.lbmanager.replica.KeysLostInReset;
import io.github.rollcall.lbmanager.replica.Leadership;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.process.ChangeHistory;
import io.github.rollcall.process.Status;
import io.github.rollcall.tool.RollcallException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Builds the content of the status page and of {@code /status.json} from snapshots. It is thread-safe. */
@NullMarked
public final class ManagerStatus {
    /** The role of a standby replica begins with these words. */
    public static final String STANDBY = "stands by";

    private static final int MOST_MALFORMED_KEYS = 1_000;

    private final ReconcileLoop loop;
    private final KeyIndex desired;
    private final HealthOnDemand health;
    private final ChangeHistory history;
    private final KeysLostInReset lostKeys;
    private volatile Optional<String> noKeysHint = Optional.empty();

    public ManagerStatus(
            ReconcileLoop loop,
            KeyIndex desired,
            HealthOnDemand health,
            ChangeHistory history,
            KeysLostInReset lostKeys) {
        this.loop = loop;
        this.desired = desired;
        this.health = health;
        this.history = history;
        this.lostKeys = lostKeys;
    }

    public void showWhileThereAreNoKeys(String hint) {
        noKeysHint = Optional.of(hint);
    }

    /**
     * Returns the current status.
     *
     * @param restored the reason why removals wait for {@code --accept-reset}, or null
     * @param etcdProblem the reason why etcd cannot be read, or null
     */
    public Status read(Leadership leadership, @Nullable String restored, @Nullable RollcallException etcdProblem) {
        boolean isActive = loop.isActive();
        // A standby replica shows only the keys. What it learned about AWS as the leader is out of date.
        List<LoadBalancerSnapshot> states = loop.snapshots().stream()
                .map(state -> isActive ? state : LoadBalancerSnapshot.of(state.id(), new Observation.Unread()))
                .sorted(Comparator.comparing(LoadBalancerSnapshot::id))
                .toList();
        List<Status.Notice> notices = new ArrayList<>();
        if (restored != null) {
            notices.add(error(restored + "; removals are suspended", ManagerRemedies.RESET));
        }
        notices.addAll(lostKeys.notices());
        if (etcdProblem != null) {
            notices.add(notice("etcd", etcdProblem));
        }
        if (isActive) {
            loop.readProblems().forEach((lane, problem) -> notices.add(notice(lane.name(), problem)));
        }
        for (LoadBalancerSnapshot state : states) {
            addProblems(state, notices);
            if (restored == null && !state.plan().heldBack().isEmpty()) {
                notices.add(heldBack(state));
            }
        }
        addMalformedKeys(notices);
        if (desired.isEmpty()) {
            noKeysHint.ifPresent(hint -> notices.add(new Status.Notice(Status.Level.WARNING, hint, "")));
        }
        health.retain(states.stream().map(LoadBalancerSnapshot::id).collect(Collectors.toSet()));
        List<Status.Subject> subjects = states.stream().map(this::subject).toList();
        return new Status(role(leadership), notices, subjects, history.newestFirst());
    }

    /** Returns the summary line for a result of {@link #read}. */
    public List<Status.Fact> summary(Status status, Leadership leadership) {
        List<Status.Member> members =
                status.subjects().stream().flatMap(s -> s.members().stream()).toList();
        String totals = members.stream().filter(Status.Member::wanted).count() + " desired";
        if (loop.isActive()) {
            totals += ", "
                    + members.stream()
                            .filter(m -> Objects.equals(m.present(), true))
                            .count() + " registered";
        }
        Instant lastSync = loop.snapshots().stream()
                .map(LoadBalancerSnapshot::lastSuccess)
                .reduce(loop.lastRead(), (a, b) -> a.isAfter(b) ? a : b);
        String leader = leadership.leader();
        return List.of(
                new Status.Fact(
                        "Load balancers", String.valueOf(status.subjects().size())),
                new Status.Fact("Members", totals),
                new Status.Fact("Leader", leader.isEmpty() ? "unknown" : leader.replaceFirst(" since \\S+$", "")),
                lastSync.equals(Instant.EPOCH)
                        ? new Status.Fact("Last sync", "never")
                        : Status.Fact.of("Last sync", lastSync));
    }

    private String role(Leadership leadership) {
        if (!leadership.isContested()) {
            return "";
        }
        String leader = leadership.leader();
        if (loop.isActive()) {
            return "leads: " + leader;
        }
        return leader.isEmpty() ? STANDBY : STANDBY + " for " + leader;
    }

    private Status.Subject subject(LoadBalancerSnapshot state) {
        Map<Member, MemberHealth> known = state.observation()
                .known()
                .map(actual -> health.get(state.id(), actual))
                .orElse(Map.of());
        return LoadBalancerView.of(state, desired.members(state.id()), known);
    }

    private static void addProblems(LoadBalancerSnapshot state, List<Status.Notice> notices) {
        state.failure()
                .or(state.observation()::problem)
                .ifPresent(problem -> notices.add(notice(state.id().toString(), problem)));
        new TreeMap<>(Refusals.NONE.news(state.refusals().reasons()))
                .forEach((reason, members) -> notices.add(error(
                        state.id() + ": cannot register " + MemberNames.of(members) + ": " + reason,
                        ManagerRemedies.REFUSED)));
    }

    private static Status.Notice heldBack(LoadBalancerSnapshot state) {
        ChangePlan plan = state.plan();
        return error(
                state.id() + ": held back: " + plan.holdReason() + ": " + MemberNames.of(plan.heldBack()),
                ManagerRemedies.HELD_BACK);
    }

    private void addMalformedKeys(List<Status.Notice> notices) {
        for (MalformedKeys.Entry key : desired.malformed(MOST_MALFORMED_KEYS)) {
            notices.add(error("malformed key " + key.key() + " is ignored: " + key.reason(), ManagerRemedies.KEYS));
        }
        int more = desired.malformedCount() - MOST_MALFORMED_KEYS;
        if (more > 0) {
            notices.add(error(more + " more malformed keys are ignored", ManagerRemedies.KEYS));
        }
    }

    private static Status.Notice notice(String subject, RollcallException problem) {
        String message = String.valueOf(problem.getMessage());
        return new Status.Notice(
                problem.isTransient() ? Status.Level.WARNING : Status.Level.ERROR,
                message.contains(subject) ? message : subject + ": " + message,
                "");
    }

    private static Status.Notice error(String text, String remedy) {
        return new Status.Notice(Status.Level.ERROR, text, remedy);
    }
}
