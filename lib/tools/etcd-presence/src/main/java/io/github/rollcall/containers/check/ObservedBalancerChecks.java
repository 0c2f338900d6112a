package io.github.rollcall.containers.check;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.check.internal.Checklist;
import io.github.rollcall.check.internal.Fact;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.containers.discovery.Publication;
import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.loadbalancer.TargetGroupClient;
import io.github.rollcall.loadbalancer.internal.DrainLimits;
import io.github.rollcall.loadbalancer.internal.TargetCheck;
import io.github.rollcall.loadbalancer.internal.TargetChecks;
import io.github.rollcall.loadbalancer.internal.cordon.CordonCheck;
import io.github.rollcall.membership.BalancerKey;
import io.github.rollcall.membership.internal.AwsMemberSource;
import io.github.rollcall.membership.internal.Route53Permissions;
import io.github.rollcall.tool.ExitCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** Checks the load balancers and hosted zones that a lifecycle hook makes etcd-presence observe. It only reads. */
@NullMarked
public final class ObservedBalancerChecks {
    private ObservedBalancerChecks() {}

    /**
     * Adds the rows for each load balancer that a container names.
     *
     * @param metadata empty if {@code --instance-id} names the instance
     * @param limits empty if no termination hook waits for the drain
     */
    public static void add(
            Checklist list,
            Fact<AwsClients> aws,
            Fact<List<Publication>> publications,
            Optional<InstanceMetadataClient> metadata,
            Optional<DrainLimits> limits) {
        list.group("targets", publications, (rows, all) -> {
            Map<String, BalancerKey> balancers = new TreeMap<>();
            all.forEach(publication -> publication
                    .announcements()
                    .forEach(one ->
                            balancers.put(one.balancerName(), one.member().balancer())));
            if (balancers.isEmpty()) {
                rows.report(
                        "targets",
                        Finding.notChecked(
                                "no running container has a valid target",
                                "repeat the check while the containers run"));
            }
            TargetChecks targets = new TargetChecks(rows, aws);
            balancers.forEach((label, key) -> {
                Optional<String> region = Optional.of(key.region());
                CordonCheck.ofRegion(rows, aws, region);
                switch (key.type()) {
                    case ALB ->
                        observe(
                                targets.targetGroup(label, region, new TargetGroupClient.Ref(key.name(), null)),
                                metadata,
                                limits);
                    case ELB -> observe(targets.classic(label, region, key.name()), metadata, limits);
                    case ROUTE53 -> zone(rows, aws, label, key);
                }
            });
        });
    }

    private static void observe(
            TargetCheck target, Optional<InstanceMetadataClient> metadata, Optional<DrainLimits> limits) {
        var _ = target.members();
        target.listener().placement(metadata);
        limits.ifPresent(target::drain);
    }

    private static void zone(Checklist list, Fact<AwsClients> aws, String label, BalancerKey key) {
        String zone = key.name().substring(0, key.name().indexOf('/'));
        list.add(
                label,
                aws,
                clients -> Route53Permissions.onZone("route53:ListResourceRecordSets", key.region(), zone)
                        .call(() -> new AwsMemberSource(clients).addresses(key))
                        .map(addresses ->
                                Finding.ok("the hosted zone exists; addresses of the name: " + addresses.size()))
                        .orElseGet(() -> Finding.failed(
                                ExitCode.CONFIG, "the hosted zone does not exist", "correct the label's zone ID")));
        list.add(
                label + " changes",
                aws,
                clients -> Route53Permissions.probeChangeStatus(clients, key.region())
                        .orWarning("a change is assumed to take 60s"));
    }
}
