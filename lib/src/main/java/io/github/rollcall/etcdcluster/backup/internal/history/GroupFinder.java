package io.github.rollcall.etcdcluster.backup.internal.history;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.services.autoscaling.AutoScalingClient;
import software.amazon.awssdk.services.autoscaling.model.AutoScalingInstanceDetails;

/**
 * Asks Auto Scaling which group a cluster's members belong to. This works wherever the backup runs, and it notices a detached
 * cluster. A failure leaves the group unconfirmed and never prevents a backup. Thread-safe.
 */
@NullMarked
public final class GroupFinder implements Function<List<EtcdMember>, Succession.Group> {
    /** A final backup may have little time left. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** The limit of DescribeAutoScalingInstances. */
    private static final int MOST_IDS = 50;

    private final AwsClients clients;
    private final Optional<String> configured;

    /**
     * Makes no request.
     *
     * @param configured the group whose members are backed up according to the options
     */
    public GroupFinder(AwsClients clients, Optional<String> configured) {
        this.clients = clients;
        this.configured = configured;
    }

    @Override
    public Succession.Group apply(List<EtcdMember> members) {
        Succession.Group assumed = new Succession.Group(Provenance.label(configured.orElse("")), false);
        List<String> ids = members.stream()
                .map(EtcdMember::name)
                .filter(name -> name.matches("i-[0-9a-f]{8}(?:[0-9a-f]{9})?"))
                .limit(MOST_IDS)
                .toList();
        if (ids.isEmpty()) {
            return assumed;
        }
        try {
            List<String> groups = groupsOf(ids);
            boolean isClear =
                    groups.size() == 1 || configured.filter(groups::contains).isPresent();
            return isClear
                    ? new Succession.Group(Provenance.label(configured.orElse(groups.get(0))), true)
                    : Succession.Group.UNKNOWN;
        } catch (RollcallException e) {
            if (configured.isEmpty()) {
                Log.of("backup").info("cannot look up the members' Auto Scaling group: " + e.getMessage());
            }
            return assumed;
        }
    }

    private List<String> groupsOf(List<String> ids) {
        return AwsErrors.translate(() -> clients
                .client(AutoScalingClient.builder())
                .describeAutoScalingInstances(
                        request -> request.instanceIds(ids).overrideConfiguration(call -> call.apiCallTimeout(TIMEOUT)))
                .autoScalingInstances()
                .stream()
                .filter(instance -> !String.valueOf(instance.lifecycleState()).startsWith("Detach"))
                .map(AutoScalingInstanceDetails::autoScalingGroupName)
                .distinct()
                .toList());
    }
}
