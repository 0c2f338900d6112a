package io.github.rollcall.lbmanager.reconcile;

import io.github.rollcall.lbmanager.ChangePlan;
import io.github.rollcall.loadbalancer.Member;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** The next thing to do in one load balancer. {@link Planner} chooses it and {@link LoadBalancerReconciler} applies it. */
@NullMarked
public sealed interface Step {
    /** Passes this step to the matching method, so that the compiler checks that every kind of step is handled. */
    <R> R accept(Handler<R> handler);

    /** Has one method per kind of step. */
    interface Handler<R> {
        R save(ManagedRecord record);

        R updateTtl();

        R register(Set<Member> members);

        R updateRecords(RecordSetUpdate update);

        R deregister(ChangePlan plan);

        R makeRoom(Set<Member> old);

        R freeOnePlace(Set<Member> old);

        R switchOver(Member successor, ChangePlan plan);

        R replace(ChangePlan plan);

        R settle(ChangePlan plan);
    }

    /** Writes the load balancer's record. The first record precedes its first change. */
    record Save(ManagedRecord record) implements Step {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.save(record);
        }
    }

    /** Gives a domain name's record sets the TTL of {@code --dns-ttl}. */
    record UpdateTtl() implements Step {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.updateTtl();
        }
    }

    /** Registers all missing members. An empty set only clears earlier refusals. */
    record Register(Set<Member> members) implements Step {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.register(members);
        }
    }

    /** Adds addresses to a domain name. If there is no room, the same change removes old ones. */
    record UpdateRecords(RecordSetUpdate update) implements Step {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.updateRecords(update);
        }
    }

    /** Deregisters the members that the plan removes. */
    record Deregister(ChangePlan plan) implements Step {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.deregister(plan);
        }
    }

    /** Deregisters those old members of a full load balancer that {@link RoomRule} chooses by their health. */
    record MakeRoom(Set<Member> old) implements Step {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.makeRoom(old);
        }
    }

    /** Deregisters one old member of a full load balancer, and prefers an unhealthy one. */
    record FreeOnePlace(Set<Member> old) implements Step {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.freeOnePlace(old);
        }
    }

    /** Deregisters the members that the plan removes, but only once their successor is in service. */
    record Switch(Member successor, ChangePlan plan) implements Step {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.switchOver(successor, plan);
        }
    }

    /** Deregisters the members that the plan removes, except those that {@link SuccessorRule} keeps for now. */
    record Replace(ChangePlan plan) implements Step {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.replace(plan);
        }
    }

    /** Ends the reconciliation, because nothing can be changed in AWS now. The plan may hold members back. */
    record Settle(ChangePlan plan) implements Step {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.settle(plan);
        }
    }
}
