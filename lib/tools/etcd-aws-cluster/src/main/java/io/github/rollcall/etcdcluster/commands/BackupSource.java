package io.github.rollcall.etcdcluster.commands;

import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcdcluster.node.ClusterOptions;
import io.github.rollcall.etcdcluster.start.EtcdClusterService;
import io.github.rollcall.etcdcluster.watch.MemberUpkeep;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Finds the members from which {@code --backup} can take its snapshot. */
@NullMarked
public final class BackupSource {
    private final ClusterOptions cluster;
    private final EtcdOptions etcd;
    private final Map<String, String> environment;
    private final Supplier<EtcdClusterService> group;

    /**
     * Creates the source.
     *
     * @param cluster provides {@code --asg}
     * @param etcd provides {@code --endpoints}
     * @param environment the tool's variables
     * @param group is called only if the members have to be looked up in the Auto Scaling group
     */
    public BackupSource(
            ClusterOptions cluster,
            EtcdOptions etcd,
            Map<String, String> environment,
            Supplier<EtcdClusterService> group) {
        this.cluster = cluster;
        this.etcd = etcd;
        this.environment = environment;
        this.group = group;
    }

    /** Returns client URLs from the first of: {@code --endpoints}, {@code --asg}, the variables, and this instance's group. */
    public List<URI> members() {
        return configured().orElseGet(() -> {
            try (MemberUpkeep members = new MemberUpkeep(group.get())) {
                return members.servingEndpoints();
            }
        });
    }

    /** Returns the endpoints of the option or the variables, or empty if the members are looked up in a group. */
    public Optional<List<URI>> configured() {
        boolean hasVariable = Stream.of("ETCDCTL_ENDPOINTS", "ETCD_HOST")
                .anyMatch(name -> !environment.getOrDefault(name, "").isBlank());
        return !etcd.endpointsOfOption().isEmpty() || (hasVariable && cluster.group() == null)
                ? Optional.of(etcd.endpoints())
                : Optional.empty();
    }
}
