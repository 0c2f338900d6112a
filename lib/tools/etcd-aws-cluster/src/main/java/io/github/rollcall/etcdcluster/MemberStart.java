package io.github.rollcall.etcdcluster;

import io.github.rollcall.ec2.IdentityOptions;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.etcdcluster.decide.EtcdEnvironment;
import io.github.rollcall.etcdcluster.files.DataDirectory;
import io.github.rollcall.etcdcluster.history.BackupStore;
import io.github.rollcall.etcdcluster.node.ClusterOptions;
import io.github.rollcall.etcdcluster.start.DependencyRules;
import io.github.rollcall.etcdcluster.start.DependencyRules.Dependency;
import io.github.rollcall.etcdcluster.start.EtcdClusterService;
import io.github.rollcall.etcdcluster.start.EtcdClusterService.Mode;
import io.github.rollcall.tool.IpAddress;
import io.github.rollcall.tool.StartupPatience;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Prepares a start of etcd. A member with its own data only warns if the backup settings or the metadata service fail. */
@NullMarked
public final class MemberStart {
    private MemberStart() {}

    /**
     * Performs {@link Mode#START}, and writes etcd's parameters.
     *
     * @param store validates the backup settings and opens the store, if there is one
     * @param service creates the service for this instance
     * @param output the file for the parameters, or null for standard output
     */
    public static void run(
            ClusterOptions options,
            IdentityOptions identity,
            Supplier<Optional<BackupStore>> store,
            Function<InstanceIdentity, EtcdClusterService> service,
            StartupPatience startup,
            @Nullable Path output) {
        DependencyRules dependencies = new DependencyRules(
                () -> DataDirectory.read(options.dataDir(), options.walDir()), MemberStart::isLocalAddress);
        Optional<BackupStore> backups = dependencies.attempt(Dependency.BACKUPS, store);
        EtcdClusterService start = service.apply(dependencies.identify(identity::instance));
        if (output != null) {
            // A member that is added but gets no parameters would never start.
            EtcdEnvironment.checkWritable(output);
        }
        start.run(Mode.START, startup, backups.orElse(null), dependencies).writeTo(output);
    }

    private static boolean isLocalAddress(String address) {
        try {
            return IpAddress.canonical(address) != null
                    && NetworkInterface.getByInetAddress(InetAddress.getByName(address)) != null;
        } catch (IOException unknown) {
            return false;
        }
    }
}
