package io.github.rollcall.maintenance.turn;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.loadbalancer.internal.QuicGroups;
import io.github.rollcall.loadbalancer.internal.TrafficRule;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Run;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.State;
import io.github.rollcall.loadbalancer.internal.cordon.CordonTimes;
import io.github.rollcall.loadbalancer.internal.cordon.InstanceCordons;
import io.github.rollcall.maintenance.balancer.Balancers.Row;
import io.github.rollcall.maintenance.cordon.CordonStore;
import io.github.rollcall.maintenance.cordon.PutBackAdvice;
import io.github.rollcall.maintenance.cordon.RunningScripts;
import io.github.rollcall.maintenance.cordon.ScriptLife;
import io.github.rollcall.maintenance.cordon.TakeoverRule;
import io.github.rollcall.maintenance.turn.HeldCordons.Held;
import io.github.rollcall.maintenance.turn.Terms.LastMember;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.ExitWatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * One call of {@code takeOut} or {@code whileOut}. It writes its cordon with the members before it deregisters them. It deletes the
 * cordons that it takes over only after the drain, so a run that is killed between any two requests loses no record. Not thread-safe.
 */
@NullMarked
public final class MemberRemoval {
    /** By then, each tool has either seen the cordon, or has made a registration that a search finds. */
    private static final Duration SEEN_BY_ALL = CordonTimes.SEEN_BY_ALL;

    private static final int MOST_DEREGISTRATIONS = 3;

    /** An lbmanager that ignores cordons registers a member again within its default resync interval. */
    private static final Duration AFTER_A_RETURN = Duration.ofSeconds(65);

    private final Call call;
    private final CordonStore store;
    private final Terms terms;
    private final String id;
    private final Traffic traffic;
    private final HeldCordons held;
    private final LastMemberGuard guard;
    private final ExitWatch exit = new ExitWatch(this::abandonAtExit);
    private final Map<String, RemovalPlan> plans = new LinkedHashMap<>();
    private final Map<String, Cordon> written = new HashMap<>();
    private long writtenAt;
    private volatile boolean isAdmitted;

    /** Is present from the start of a block until that block has succeeded. The thread of a shutdown hook also reads it. */
    private volatile Optional<BlockWatch> unfinishedBlock = Optional.empty();

    /** Prepares the removal of some members of each host, and of those that the scope covers. It only reads. */
    public MemberRemoval(Call call, Terms terms, Map<InstanceCordons, List<ChangedMember>> listed) {
        this.call = call;
        this.terms = terms;
        store = call.store;
        id = store.newId();
        traffic = new Traffic(call);
        held = new HeldCordons(store);
        guard = new LastMemberGuard(call, terms.lastMember(), id);
        listed.forEach((host, members) -> plans.put(host.id(), RemovalPlan.of(host, id, terms, members, store)));
    }

    private List<ChangedMember> members() {
        return plans.values().stream().flatMap(plan -> plan.members().stream()).toList();
    }

    /** Returns what the removal would do now. It only reads. */
    public Preview preview() {
        plans.replaceAll((_, plan) -> plan.completed(plan.host(), call));
        call.throwFailures();
        List<RollcallException> refusals = new ArrayList<>(cannotReturn());
        for (RemovalPlan plan : plans.values()) {
            plan.host().cordons().stream()
                    .filter(other -> plan.isRival(other, store))
                    .forEach(other ->
                            refusals.add(RunningScripts.refusal(plan.host().id(), other)));
        }
        refusals.addAll(guard.refusalsOf(members()));
        return new Preview(members().stream().map(ChangedMember::placement).toList(), refusals);
    }

    /** Drains the members, and keeps them out. If the end of the script can be observed, a list is meant to stay out only then. */
    public void takeOut(Optional<ScriptLife> life) {
        watched(() -> {
            drain("the removal did not finish", () -> {});
            if (life.isPresent()) {
                life.get().onEnd(this::endWithTheScript);
            } else {
                finish();
            }
        });
    }

    private void endWithTheScript(boolean isFinished) {
        held.all().stream().filter(one -> !store.isRenewing(one.host(), id)).forEach(held::release);
        for (Held one : held.all()) {
            try {
                InstanceCordons host = store.current(one.host());
                // A later call of the script may have put members back.
                host.cordons().stream()
                        .filter(cordon -> cordon.id().equals(id) && cordon.state() == State.IN_FORCE)
                        .findFirst()
                        .ifPresentOrElse(cordon -> held.note(new Held(host, cordon)), () -> held.release(one));
            } catch (RollcallException e) {
                store.stopRenewing(one.host(), id);
                held.release(one);
                Log.of(one.host().id())
                        .warn("cannot record the end of the script: " + e.getMessage() + "; "
                                + PutBackAdvice.putBack(one.host().id()));
            }
        }
        if (isFinished) {
            HeldCordons.tryOnce(this::finish);
        }
        held.abandon(_ -> "was not put back, because the script stopped early");
    }

    private void finish() {
        for (Held one : held.all()) {
            call.retry()
                    .run(() -> store.save(
                            one.host(), one.cordon().with(one.cordon().state(), Optional.empty())));
            held.release(one);
        }
    }

    /**
     * Drains the members, runs the block, and puts them back.
     *
     * @param onCordoned runs when the cordon is written
     * @return an action that deletes the cordon, which by then has no members
     */
    public Runnable whileOut(Runnable block, Runnable onCordoned) {
        MemberReturn back = new MemberReturn(call, traffic, held, exit::isExiting);
        watched(() -> {
            drain("the block did not run", onCordoned);
            BlockWatch watch = new BlockWatch(members());
            unfinishedBlock = Optional.of(watch);
            watch.during(call.clock.time(), block);
            unfinishedBlock = Optional.empty();
            exit.finishOnExit();
            call.clock.waitFor("AWS");
            members().forEach(watch::read);
            back.run(List.of());
            if (terms.task() instanceof Cordon.Task.Roll && !exit.isExiting()) {
                held.all().forEach(one -> call.retry().run(() -> held.save(onlyAsAMark(one), State.RETURNING)));
            } else {
                back.deleteCordons();
            }
        });
        return back::deleteCordons;
    }

    /** Between two hosts, the cordon of a roll concerns no member, and only shows that the roll is running. */
    private static Held onlyAsAMark(Held one) {
        Cordon cordon = one.cordon();
        return new Held(
                one.host(),
                new Cordon(
                        cordon.id(),
                        cordon.kind(),
                        cordon.state(),
                        new Cordon.Scope.Members(),
                        cordon.origin(),
                        cordon.renewed(),
                        cordon.members()));
    }

    private void watched(Runnable work) {
        exit.start();
        try {
            work.run();
        } catch (RuntimeException | Error e) {
            abandon();
            throw e;
        } finally {
            exit.stop();
        }
    }

    private void abandonAtExit() {
        unfinishedBlock.ifPresent(_ -> BlockCommands.end(call.clock.time()));
        abandon();
    }

    private void abandon() {
        Optional<BlockWatch> block = unfinishedBlock;
        held.abandon(placement -> block.map(watch ->
                        watch.keepOut(placement, exit.isExiting() ? call.retry().atMost(1) : call.retry()))
                .orElse(isAdmitted ? "stays out" : "was not deregistered, but may stay cordoned"));
    }

    private void drain(String consequence, Runnable onCordoned) {
        plans.replaceAll((_, plan) ->
                plan.completed(call.awaitScripts(plan.host(), other -> plan.isRival(other, store)), call));
        boolean isGuarded = terms.lastMember() == LastMember.KEEP;
        if (isGuarded) {
            call.throwFailures();
            exit.interruptOnExit();
        }
        announce();
        List<ChangedMember> admitted = guard.admit(members(), this::writeCordons, this::withdraw);
        isAdmitted = true;
        traffic.noteOtherPorts(guard.otherPorts());
        try {
            onCordoned.run();
            throwIfInterrupted();
            drainUntilNoneIsListed(admitted);
            awaitOlderRivals();
            guard.confirm();
            exit.reportOnExit();
            throwIfInterrupted();
        } catch (RollcallException notDrained) {
            throw isGuarded ? undo(notDrained, consequence) : notDrained;
        }
        held.all().forEach(one -> call.retry().run(() -> takeOver(one)));
    }

    private void announce() {
        List<RollcallException> problems = cannotReturn();
        if (!problems.isEmpty()) {
            throw problems.getFirst();
        }
        for (ChangedMember one : members()) {
            QuicGroups.problem(one.place().balancer())
                    .filter(_ -> one.isOurs())
                    .ifPresent(problem -> one.log()
                            .warn(
                                    "putBack cannot register this member again: " + problem + "; " + QuicGroups.REMEDY,
                                    "member",
                                    one.member()));
            if (!CordonStore.isInEc2(one.host())) {
                one.log()
                        .warn(
                                "belongs to no instance of this region, so no cordon records it for other scripts and tools",
                                "member",
                                one.member());
            }
        }
        for (RemovalPlan plan : plans.values()) {
            plan.host().cordons().stream()
                    .filter(other -> store.run(other) == Run.ABANDONED
                            && TakeoverRule.takesOver(plan.cordon(), other, Run.ABANDONED))
                    .forEach(other -> Log.of(plan.host().id())
                            .info("continuing after an earlier run left it out (" + other.describe() + ")"));
            if (plan.members().isEmpty()
                    && plan.host().cordons().stream()
                            .allMatch(other -> other.members().isEmpty())) {
                Log.of(plan.host().id()).info("is in no load balancer of this region, so it is only cordoned");
            }
        }
    }

    /** A list's {@code takeOut} may be meant to retire its members, so it accepts those that cannot be registered again. */
    private List<RollcallException> cannotReturn() {
        boolean isExpectedBack = terms.lastMember() == LastMember.KEEP
                && (terms.kind() == Cordon.Kind.TEMPORARY || terms.scope() instanceof Cordon.Scope.Instance);
        return members().stream()
                .filter(one -> isExpectedBack && one.isOurs())
                .flatMap(one -> QuicGroups.problem(one.place().balancer())
                        .map(problem -> RollcallException.withRemedy(
                                ExitCode.CONFIG,
                                one + " was not taken out, because it could not be put back: " + problem,
                                QuicGroups.REMEDY,
                                null))
                        .stream())
                .toList();
    }

    /** Writes the cordons that are new or have other members now. Returns true if any is in EC2. */
    private boolean writeCordons(List<ChangedMember> current) {
        plans.replaceAll((host, plan) -> plan.with(
                current.stream().filter(one -> one.host().id().equals(host)).toList()));
        boolean isFirst = written.isEmpty();
        for (RemovalPlan plan : plans.values()) {
            if (!plan.cordon().equals(written.get(plan.host().id()))) {
                write(new Held(plan.host(), plan.cordon()), isFirst);
                written.put(plan.host().id(), plan.cordon());
            }
        }
        if (isFirst) {
            writtenAt = call.clock.time().nanoTime();
        }
        return plans.values().stream().anyMatch(plan -> CordonStore.isInEc2(plan.host()));
    }

    private void write(Held wanted, boolean isFirst) {
        try {
            if (isFirst) {
                store.checkThatCordonsCanEnd(wanted.host());
            }
            held.save(wanted, State.IN_FORCE);
        } catch (RollcallException e) {
            String problem = "cannot cordon " + wanted.host().id() + ": ";
            if (AwsErrors.code(e).equals("TagLimitExceeded")) {
                throw RollcallException.withRemedy(
                        ExitCode.CONFIG, problem + "it has too many tags", "a cordon needs about 5 of its 50 tags", e);
            }
            throw AwsErrors.isDenied(e)
                    ? RollcallException.withRemedy(
                            e.exit(), problem + e.problem(), "allow the actions of examples/iam/operator.json", e)
                    : e;
        }
    }

    /** Nothing has been deregistered yet. A cordon that cannot be deleted is reported when the call fails. */
    private void withdraw() {
        written.clear();
        held.all().forEach(one -> HeldCordons.tryOnce(() -> held.delete(one)));
    }

    private void drainUntilNoneIsListed(List<ChangedMember> first) {
        List<ChangedMember> pending = first;
        for (int round = 1; ; round++) {
            traffic.awaitDrained(traffic.deregister(pending), guard.watchingPartners());
            call.throwFailures();
            if (plans.values().stream().anyMatch(plan -> CordonStore.isInEc2(plan.host()))) {
                call.clock.waitFor("the last search");
                call.clock.pauseOrFail(SEEN_BY_ALL.minus(call.clock.time().since(writtenAt)));
            }
            if (round > 1) {
                call.clock.waitFor("another registration");
                call.clock.pauseOrFail(AFTER_A_RETURN);
            }
            if (stillListed().isEmpty()) {
                return;
            }
            // The search may have lagged behind the drain.
            call.clock.pauseOrFail(TrafficRule.VISIBLE_WITHIN);
            pending = stillListed();
            if (pending.isEmpty()) {
                return;
            }
            if (round == MOST_DEREGISTRATIONS) {
                throw new RollcallException(
                        ExitCode.TEMPORARY,
                        pending.getFirst() + " is not out, because it was registered again after each of " + round
                                + " deregistrations; an elb-presence or lbmanager before 0.21.0, or one without"
                                + " ec2:DescribeInstances, ignores cordons");
            }
            List<ChangedMember> joined = pending.stream()
                    .filter(one -> members().stream()
                            .noneMatch(
                                    known -> known.isOurs() && known.placement().equals(one.placement())))
                    .toList();
            var _ = guard.admit(joined, this::writeCordons, () -> {});
        }
    }

    /** A stopped instance can stay listed after its deregistration, so a member that was seen drained counts only if it can serve. */
    private List<ChangedMember> stillListed() {
        call.clock.waitFor("AWS");
        List<ChangedMember> listed = new ArrayList<>();
        for (RemovalPlan plan : plans.values()) {
            for (Row row : plan.stillListed(call)) {
                boolean isKnown = plan.cordon().recorded(row.placement()).isPresent();
                if (!(isKnown && row.health().isDrained() && traffic.isDrained(row.placement()))) {
                    listed.add(RemovalPlan.found(row, plan.host()));
                }
            }
        }
        return listed;
    }

    /** A rival that was written at the same moment is visible by now. This also notices if the script was taken for dead. */
    private void awaitOlderRivals() {
        for (Held one : held.all()) {
            InstanceCordons host = call.awaitScripts(
                    call.current(one.host()),
                    other -> TakeoverRule.isRival(one.cordon(), other, store.run(other))
                            && TakeoverRule.isOlder(other, one.cordon()));
            host = awaitYoungerRivals(one.cordon(), host);
            if (host.cordons().stream().noneMatch(other -> other.id().equals(id) && other.state() == State.IN_FORCE)) {
                throw new RollcallException(ExitCode.TEMPORARY, "somebody else has ended the cordon of " + host.id());
            }
            held.note(one.seenIn(host));
        }
    }

    /** A younger rival gives way if it is alive. If it was killed, it must be taken over, or it would keep the members out. */
    private InstanceCordons awaitYoungerRivals(Cordon own, InstanceCordons first) {
        long start = call.clock.time().nanoTime();
        InstanceCordons host = first;
        while (host.cordons().stream().anyMatch(other -> TakeoverRule.isRival(own, other, store.run(other)))
                && call.clock.time().since(start).compareTo(Cordon.DEAD_AFTER) <= 0) {
            call.clock.waitFor("another run");
            call.clock.pauseOrFail(RunningScripts.INTERVAL);
            host = call.current(host);
        }
        return host;
    }

    private void takeOver(Held one) {
        Cordon own = one.cordon();
        for (Cordon other : one.host().cordons()) {
            if (TakeoverRule.takesOver(own, other, store.run(other))) {
                Cordon before = own;
                own = own.with(Stream.concat(
                                own.members().stream(),
                                other.members().stream().filter(member -> before.concerns(member.placement())))
                        .toList());
                if (!own.equals(before)) {
                    held.save(new Held(one.host(), own), State.IN_FORCE);
                }
                TakeoverRule.without(other, own::concerns)
                        .ifPresentOrElse(
                                rest -> store.save(one.host(), rest), () -> store.delete(one.host(), other.id()));
            }
        }
    }

    /** The members that an earlier run left out stay under that run's cordon. */
    private RollcallException undo(RollcallException notDrained, String consequence) {
        exit.finishOnExit();
        StringBuilder outcome = new StringBuilder(notDrained.getMessage() + "; " + consequence);
        Call.despiteInterrupt(() -> {
            try {
                MemberReturn back = new MemberReturn(call, traffic, held, exit::isExiting);
                outcome.append(back.undo(members()) ? ", and the members were put back" : "");
                back.deleteCordons();
            } catch (RollcallException e) {
                outcome.append("; ").append(e.getMessage());
            }
        });
        return new RollcallException(notDrained.exit(), outcome.toString(), notDrained);
    }

    private void throwIfInterrupted() {
        if (Thread.currentThread().isInterrupted() || exit.isExiting()) {
            throw new RollcallException(ExitCode.TEMPORARY, "interrupted");
        }
    }
}
