package io.github.rollcall.lifecycle.scenes;

import io.github.rollcall.harness.Simulation;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.lbmanager.announce.AnnouncedKey;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetDescription;

/** Stands for etcd and lbmanager, with one member. lbmanager's requests are subject to the faults of the stand-in for AWS. */
final class SimulatedRegistry {
    private static final Duration ETCD_DELAY = Duration.ofMillis(100);
    private static final Duration RECONCILE = Duration.ofSeconds(2);

    private final Simulation simulation;
    private final ElasticLoadBalancingV2Client client;
    private final Balancer balancer;
    private final String id;
    private final Set<Lease> holders = new HashSet<>();
    private boolean isManaged;

    SimulatedRegistry(Simulation simulation, StrictAws aws, Balancer balancer, String id) {
        this.simulation = simulation;
        this.client = aws.client(ElasticLoadBalancingV2Client.class);
        this.balancer = balancer;
        this.id = id;
        reconcile();
    }

    private void reconcile() {
        simulation.after(RECONCILE, this::reconcile);
        isManaged |= hasKey();
        if (!isManaged || hasKey() == balancer.state(id).isRegistered()) {
            return;
        }
        TargetDescription target = TargetDescription.builder().id(id).build();
        try {
            if (hasKey()) {
                client.registerTargets(r -> r.targetGroupArn(balancer.arn()).targets(target));
            } else {
                client.deregisterTargets(r -> r.targetGroupArn(balancer.arn()).targets(target));
            }
        } catch (AwsServiceException e) {
            // lbmanager repeats the request in its next round.
        }
    }

    boolean hasKey() {
        return !holders.isEmpty();
    }

    /** Deletes all keys after their TTL, as happens when their processes have died. */
    void expire(Duration ttl) {
        Set<Lease> dead = Set.copyOf(holders);
        simulation.after(ttl, () -> holders.removeAll(dead));
    }

    /** Returns the keys of one process. lbmanager sees them only if they name its load balancer. */
    AnnouncedKey.Storage lease(boolean namesBalancer, Runnable confirmed) {
        return new Lease(namesBalancer, confirmed);
    }

    private final class Lease implements AnnouncedKey.Storage {
        private final boolean namesBalancer;
        private final Runnable confirmed;
        private int pending;
        private boolean isClosed;

        Lease(boolean namesBalancer, Runnable confirmed) {
            this.namesBalancer = namesBalancer;
            this.confirmed = confirmed;
        }

        @Override
        public void setDesired(Map<String, String> keys) {
            pending++;
            simulation.after(ETCD_DELAY, () -> {
                holders.remove(this);
                if (!keys.isEmpty() && !isClosed && namesBalancer) {
                    holders.add(this);
                }
                pending--;
                confirmed.run();
            });
        }

        @Override
        public String notInSyncBecause() {
            return isInSync() ? null : "not written yet";
        }

        @Override
        public boolean isInSync() {
            return pending == 0;
        }

        @Override
        public boolean close() {
            isClosed = true;
            holders.remove(this);
            return true;
        }
    }
}
