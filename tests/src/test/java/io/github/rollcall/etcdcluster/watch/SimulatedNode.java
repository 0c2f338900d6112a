package io.github.rollcall.etcdcluster.watch;

import io.github.rollcall.etcd.EtcdMaintenance;
import io.github.rollcall.etcdcluster.watch.LocalMember.Health;
import io.github.rollcall.etcdcluster.watch.MemberUpkeep.Quorum;
import io.github.rollcall.etcdcluster.watch.TerminationPlan.Attempt;
import io.github.rollcall.etcdcluster.watch.TerminationPlan.Saved;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.lifecycle.Presence;
import io.github.rollcall.lifecycle.Progress;
import io.github.rollcall.lifecycle.Reason;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs a {@link MembershipLoop} beside a model of an etcd cluster, on simulated time. */
final class SimulatedNode implements MembershipLoop.Actions {
    static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(100);

    /** etcd rejects a removal for this long after a member has started. */
    private static final Duration SETTLING = Duration.ofSeconds(5);

    /** The state of a member. */
    enum State {
        RUNNING,
        STOPPED,
        TERMINATED,
        NOT_A_MEMBER
    }

    final Simulation clock = new Simulation();
    final Timeline time = clock.host();
    final List<State> others = new ArrayList<>();
    final List<String> calls = new ArrayList<>();
    final MembershipLoop loop = new MembershipLoop(
            this, this::health, this::isCoordinator, () -> this.presence, this::report, LEAVE_TIMEOUT, time);
    State own = State.RUNNING;
    Presence presence = Presence.PRESENT;
    Progress progress = Progress.IN_TRANSITION;
    Saved saved = Saved.DONE;
    boolean isScaledToZero;
    boolean isElected = true;

    /** Receives the name of each call of the loop, after that call has had its effect. */
    Consumer<String> afterCall = call -> {};

    private Instant settledAt = time.instant();

    /** Runs the loop for at least this many seconds. */
    void run(int seconds) {
        Instant end = time.instant().plusSeconds(seconds);
        while (time.instant().isBefore(end)) {
            clock.sleep(loop.step());
        }
    }

    void terminate(@Nullable Instant deadline) {
        Reason reason = deadline == null ? Reason.SCALE_IN : Reason.SPOT;
        presence = new Presence.Absent(reason, "", deadline, Presence.Outlook.PERMANENT);
    }

    Optional<Instant> deadline() {
        return presence instanceof Presence.Absent notice ? Optional.ofNullable(notice.deadline()) : Optional.empty();
    }

    void join() {
        if (hasQuorum()) {
            others.add(State.RUNNING);
            settledAt = time.instant().plus(SETTLING);
        }
    }

    /** Changes the state of one other member, if a member has that state. */
    void change(State from, State to) {
        if (others.remove(from)) {
            others.add(to);
            settledAt = to == State.RUNNING ? time.instant().plus(SETTLING) : settledAt;
        }
    }

    /** Restarts the local member, or lets it join. */
    void startLocalMember() {
        if (own == State.STOPPED || (own == State.NOT_A_MEMBER && hasQuorum())) {
            own = State.RUNNING;
            settledAt = time.instant().plus(SETTLING);
        }
    }

    int count(State state) {
        return Collections.frequency(others, state);
    }

    int callsOf(String name) {
        return Collections.frequency(calls, name);
    }

    boolean hasQuorum() {
        int members = others.size() + (own == State.NOT_A_MEMBER ? 0 : 1);
        return count(State.RUNNING) + (own == State.RUNNING ? 1 : 0) > members / 2;
    }

    boolean areOthersTerminated() {
        return !others.isEmpty() && count(State.TERMINATED) == others.size();
    }

    private Health health() {
        if (own != State.RUNNING) {
            return new LocalMember.Down("stopped");
        }
        EtcdMaintenance.Report report = new EtcdMaintenance.Report(1, 1, 1, 1, "3.5.30", 1, 1, false);
        return hasQuorum() ? new LocalMember.Serving(report, List.of(), Set.of()) : new LocalMember.Isolated("alone");
    }

    private boolean isCoordinator() {
        return isElected && health() instanceof LocalMember.Serving;
    }

    private void report(Progress now) {
        if (now != progress) {
            progress = now;
            called(now.name());
        }
    }

    @Override
    public Attempt leave() {
        Attempt attempt = attemptToLeave();
        called("leave");
        return attempt;
    }

    private Attempt attemptToLeave() {
        if (own == State.NOT_A_MEMBER) {
            return Attempt.LEFT;
        }
        if (hasQuorum() && others.isEmpty()) {
            return Attempt.LAST_MEMBER;
        }
        if (!hasQuorum()
                || count(State.RUNNING) <= others.size() / 2
                || time.instant().isBefore(settledAt)) {
            return Attempt.FAILED;
        }
        own = State.NOT_A_MEMBER;
        return Attempt.LEFT;
    }

    @Override
    public Saved backUp() {
        Saved result = saved;
        called("backUp");
        return result;
    }

    @Override
    public Saved backUpAndStay() {
        Saved result = saved;
        called("backUpAndStay");
        return result;
    }

    @Override
    public boolean isScaledToZero() {
        called("isScaledToZero");
        return isScaledToZero;
    }

    @Override
    public Quorum quorum() {
        Quorum result = hasQuorum() ? Quorum.PRESENT : areOthersTerminated() ? Quorum.LOST : Quorum.MISSING;
        called("quorum");
        return result;
    }

    @Override
    public void removeGoneMembers() {
        if (hasQuorum()) {
            others.removeIf(State.TERMINATED::equals);
        }
        called("removeGoneMembers");
    }

    @Override
    public void standBy() {
        calls.add("standBy");
    }

    private void called(String name) {
        calls.add(name);
        afterCall.accept(name);
    }
}
