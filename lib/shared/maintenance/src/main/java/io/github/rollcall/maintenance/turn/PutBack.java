package io.github.rollcall.maintenance.turn;

import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Removed;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Run;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.State;
import io.github.rollcall.loadbalancer.internal.cordon.InstanceCordons;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.maintenance.cordon.CordonStore;
import io.github.rollcall.maintenance.cordon.RunningScripts;
import io.github.rollcall.maintenance.cordon.TakeoverRule;
import io.github.rollcall.maintenance.turn.HeldCordons.Held;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.ExitWatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** One call of {@code putBack}. It selects the cordons that end, and leaves their members to {@link MemberReturn}. Not thread-safe. */
@NullMarked
public final class PutBack {
    private final Call call;
    private final CordonStore store;
    private final Traffic traffic;
    private final HeldCordons held;

    public PutBack(Call call) {
        this.call = call;
        store = call.store;
        traffic = new Traffic(call);
        held = new HeldCordons(store);
    }

    private boolean isRunning(Cordon cordon) {
        // Between two hosts, the cordon of a roll concerns nothing.
        return store.run(cordon) == Run.RUNNING
                && (cordon.state() != State.RETURNING || !cordon.members().isEmpty());
    }

    private List<Cordon> ending(InstanceCordons host) {
        return host.cordons().stream()
                .filter(cordon -> store.run(cordon) != Run.RUNNING)
                .toList();
    }

    /** Returns what {@link #instance} would do now. It only reads. */
    public Preview preview(InstanceCordons host) {
        return new Preview(
                ending(host).stream()
                        .flatMap(cordon -> cordon.members().stream())
                        .filter(member -> member.was() != Cordon.Was.ABSENT)
                        .map(Removed::placement)
                        .distinct()
                        .toList(),
                host.cordons().stream()
                        .filter(this::isRunning)
                        .map(cordon -> RunningScripts.refusal(host.id(), cordon))
                        .toList());
    }

    /** Ends the cordons of a host, and returns them. If a running script has one, it ends the others and then fails. */
    public List<Cordon> instance(InstanceCordons found) {
        InstanceCordons host;
        try {
            host = call.awaitScripts(found, this::isRunning);
        } catch (RollcallException running) {
            host = call.current(found);
            call.fail(running.exit(), running.problem());
        }
        List<Cordon> ending = ending(host);
        for (Cordon cordon : ending) {
            Log.of(host.id()).info("ending its cordon (" + cordon.describe() + ")");
            held.note(new Held(host, cordon));
        }
        run(List.of());
        return ending;
    }

    /** Registers the members, and takes them from the cordons of listed members. A cordon of the whole instance stays. */
    public void members(Map<InstanceCordons, List<ChangedMember>> byHost) {
        List<ChangedMember> all = new ArrayList<>();
        byHost.forEach((found, members) -> {
            Set<Placement> listed =
                    members.stream().map(ChangedMember::placement).collect(Collectors.toSet());
            Predicate<Cordon> ends =
                    cordon -> !cordon.coversInstance() && listed.stream().anyMatch(cordon::concerns);
            InstanceCordons host = call.awaitScripts(found, ends.and(this::isRunning));
            ending(host).stream().filter(ends).forEach(cordon -> call.retry().run(() -> release(host, cordon, listed)));
            members.forEach(
                    one -> all.add(new ChangedMember(one.place(), one.member(), host, one.owed(), one.state())));
        });
        run(all);
    }

    /** The released members get a cordon of their own first, so that they are recorded at every moment. */
    private void release(InstanceCordons host, Cordon cordon, Set<Placement> listed) {
        Optional<Cordon> rest = TakeoverRule.without(cordon, listed::contains);
        if (rest.isEmpty()) {
            held.note(new Held(host, cordon));
            return;
        }
        List<Removed> released = cordon.members().stream()
                .filter(member -> listed.contains(member.placement()))
                .toList();
        held.save(
                new Held(
                        host,
                        new Cordon(
                                store.newId(),
                                cordon.kind(),
                                cordon.state(),
                                rest.get().scope(),
                                cordon.origin(),
                                Optional.empty(),
                                released)),
                State.RETURNING);
        store.save(host, rest.get());
    }

    private void run(List<ChangedMember> further) {
        ExitWatch exit = new ExitWatch(this::abandon);
        exit.start();
        try {
            MemberReturn back = new MemberReturn(call, traffic, held, () -> false);
            back.run(further);
            back.deleteCordons();
        } catch (RuntimeException | Error e) {
            abandon();
            throw e;
        } finally {
            exit.stop();
        }
    }

    /** A cordon that could not even be marked as returning is unchanged. */
    private void abandon() {
        held.all().stream()
                .filter(one -> one.cordon().state() != State.RETURNING)
                .forEach(held::release);
        held.abandon(_ -> "stays out");
    }
}
