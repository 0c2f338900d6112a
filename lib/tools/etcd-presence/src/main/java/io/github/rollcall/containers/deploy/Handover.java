package io.github.rollcall.containers.deploy;

import io.github.rollcall.containers.replica.Replica;
import io.github.rollcall.loadbalancer.internal.TrafficRule;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Tells which replicas hand their traffic over to which others, and what must hold meanwhile. */
@NullMarked
sealed interface Handover {
    boolean isGoing(Replica replica);

    boolean isStaying(Replica replica);

    /** Tells whether the staying replicas can do without the going replicas. */
    Clearance guard(HandoverRule now);

    DeploymentPlan plan();

    /** Returns how long the going replicas keep running after they are deregistered. */
    Duration hold(Duration linger);

    /**
     * The old replicas go, and the new replicas stay.
     *
     * @param existing all replicas from before the deployment, including the stopped ones
     */
    record Forward(List<Replica> existing, DeploymentPlan plan) implements Handover {
        @Override
        public boolean isGoing(Replica replica) {
            return Replica.among(existing).test(replica);
        }

        @Override
        public boolean isStaying(Replica replica) {
            return plan.isNew(replica);
        }

        @Override
        public Clearance guard(HandoverRule now) {
            return replacement(now).required();
        }

        @Override
        public Duration hold(Duration linger) {
            return linger;
        }

        Clearance replacement(HandoverRule now) {
            return now.replacement(plan.created().size(), plan.idleTargets());
        }
    }

    /** The new replicas go, and all others stay. */
    record Back(DeploymentPlan plan) implements Handover {
        @Override
        public boolean isGoing(Replica replica) {
            return plan.isNew(replica);
        }

        @Override
        public boolean isStaying(Replica replica) {
            return !plan.isNew(replica);
        }

        @Override
        public Clearance guard(HandoverRule now) {
            return now.redundancy();
        }

        /** A lagging response can show a new replica as absent although it has just been registered. */
        @Override
        public Duration hold(Duration linger) {
            return linger.plus(TrafficRule.VISIBLE_WITHIN);
        }
    }
}
