package io.github.rollcall.maintenance.turn;

import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.State;
import io.github.rollcall.loadbalancer.internal.cordon.InstanceCordons;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.maintenance.cordon.CordonStore;
import io.github.rollcall.maintenance.cordon.PutBackAdvice;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The cordons for which one call is responsible. If the call fails or the process exits, it marks them and logs what is out. Thread-safe. */
@NullMarked
final class HeldCordons {
    /** A cordon as this call has last written it. */
    record Held(InstanceCordons host, Cordon cordon) {
        String key() {
            return host.id() + " " + cordon.id();
        }

        /** Adds the members that other scripts have handed to this cordon. */
        Held seenIn(InstanceCordons now) {
            return new Held(
                    now,
                    cordon.with(Stream.concat(
                                    now.cordons().stream()
                                            .filter(one -> one.id().equals(cordon.id())),
                                    Stream.of(cordon))
                            .flatMap(one -> one.members().stream())
                            .toList()));
        }
    }

    private final CordonStore store;
    private final Map<String, Held> held = new ConcurrentSkipListMap<>();

    HeldCordons(CordonStore store) {
        this.store = store;
    }

    List<Held> all() {
        return List.copyOf(held.values());
    }

    /** Writes a cordon in a state, and renews it from now on. */
    void save(Held one, State state) {
        Held renewed = new Held(one.host(), one.cordon().with(state, Optional.of(store.now())));
        held.put(one.key(), renewed);
        store.save(renewed.host(), renewed.cordon());
        store.keepRenewing(one.host(), one.cordon().id());
    }

    /** Remembers a cordon whose change will be written later. */
    void note(Held one) {
        held.put(one.key(), one);
    }

    void delete(Held one) {
        store.delete(one.host(), one.cordon().id());
        held.remove(one.key());
    }

    /** Ends the responsibility for a cordon, without a request. */
    void release(Held one) {
        held.remove(one.key());
    }

    /**
     * Marks every cordon as abandoned, so that the next run need not wait for it. A failed request is not repeated, because the cordon
     * counts as abandoned anyway when it is no longer renewed.
     * A signal can end a command and the process at once, so a shutdown hook waits here for the thread that has begun.
     *
     * @param outcome says in words where a member of a cordon in force is
     */
    synchronized void abandon(Function<Placement, String> outcome) {
        for (Held one : all()) {
            if (held.remove(one.key()) == null) {
                continue;
            }
            Cordon cordon = one.cordon();
            if (one.host().instance().state().isGone()) {
                store.stopRenewing(one.host(), cordon.id());
                continue;
            }
            boolean isReturning = cordon.state() == State.RETURNING;
            for (Cordon.Removed member : cordon.members()) {
                Placement placement = member.placement();
                String where = isReturning ? "is not confirmed to be back" : outcome.apply(placement);
                if (member.was() != Cordon.Was.ABSENT) {
                    Log.of(placement.balancer())
                            .warn(
                                    where + "; " + PutBackAdvice.putBack(one.host(), placement),
                                    "member",
                                    placement.member());
                }
            }
            if (cordon.members().isEmpty() && !isReturning) {
                Log.of(one.host().id())
                        .warn("stays cordoned; "
                                + PutBackAdvice.putBack(one.host().id()));
            }
            tryOnce(() -> {
                if (isReturning && cordon.members().isEmpty()) {
                    store.delete(one.host(), cordon.id());
                } else {
                    store.save(one.host(), cordon.with(isReturning ? State.RETURNING : State.FAILED, Optional.empty()));
                }
            });
        }
    }

    static void tryOnce(Runnable requests) {
        Call.despiteInterrupt(() -> {
            try {
                requests.run();
            } catch (RollcallException e) {
                Log.of("ec2").debug("cannot update the cordon: " + e.getMessage());
            }
        });
    }
}
