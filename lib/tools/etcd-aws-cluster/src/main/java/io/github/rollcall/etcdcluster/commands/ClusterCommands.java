package io.github.rollcall.etcdcluster.commands;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.Ec2Reader;
import io.github.rollcall.ec2.IdentityOptions;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcdcluster.backup.BackupCommands;
import io.github.rollcall.etcdcluster.backup.BackupOptions;
import io.github.rollcall.etcdcluster.backup.BackupService;
import io.github.rollcall.etcdcluster.group.ScalingGroupReader;
import io.github.rollcall.etcdcluster.history.BackupStore;
import io.github.rollcall.etcdcluster.history.GroupFinder;
import io.github.rollcall.etcdcluster.node.ClusterOptions;
import io.github.rollcall.etcdcluster.restore.RestoreDrill;
import io.github.rollcall.etcdcluster.start.EtcdClusterService;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.autoscaling.AutoScalingClient;

/** Builds the service of each mode of {@code etcd-aws-cluster} from the options that the modes share. It makes no request. */
@NullMarked
public final class ClusterCommands {
    public final ClusterOptions cluster;
    public final EtcdOptions etcd;
    public final BackupOptions backups;
    public final IdentityOptions identity;
    public final AwsClients clients;
    public final Map<String, String> environment;
    private final Duration patience;

    /**
     * Keeps the options.
     *
     * @param environment the tool's variables
     * @param patience how long temporary failures are retried
     */
    public ClusterCommands(
            ClusterOptions cluster,
            EtcdOptions etcd,
            BackupOptions backups,
            IdentityOptions identity,
            AwsClients clients,
            Map<String, String> environment,
            Duration patience) {
        this.cluster = cluster;
        this.etcd = etcd;
        this.backups = backups;
        this.identity = identity;
        this.clients = clients;
        this.environment = environment;
        this.patience = patience;
    }

    /**
     * Returns the service that starts, changes or finds members.
     *
     * @param me this instance, or null for a host outside the group
     */
    public EtcdClusterService service(@Nullable InstanceIdentity me, Shutdown shutdown) {
        ScalingGroupReader groups = new ScalingGroupReader(
                () -> clients.client(AutoScalingClient.builder()),
                () -> Ec2Reader.of(clients),
                cluster.group(),
                me == null ? null : me.id(),
                shutdown::nanoTime);
        return new EtcdClusterService(cluster, etcd, me, groups, patience, shutdown);
    }

    /** Returns the service that takes backups and records their group. */
    public BackupService backupService(BackupStore store) {
        return backups.service(store, etcd, clients, cluster.group());
    }

    /** Returns the commands {@code --backup} and {@code --list-backups}. */
    public BackupCommands backupCommands(BackupStore store, Shutdown shutdown) {
        return new BackupCommands(backupService(store).forOneRun(), patience, shutdown);
    }

    /** Returns the source of the members for {@code --backup}. */
    public BackupSource backupSource(Shutdown shutdown) {
        return new BackupSource(
                cluster,
                etcd,
                environment,
                () -> service(cluster.group() == null ? identity.instance() : null, shutdown));
    }

    /** Returns the command {@code --verify-backup}. */
    public RestoreDrill drill(BackupStore store, Shutdown shutdown) {
        return new RestoreDrill(
                backupService(store), backups.temporaryDirectory(), cluster, this::restoringGroup, patience, shutdown);
    }

    /**
     * Returns the group for which a command that observes no group chooses the latest backup: the value of {@code --asg}, or else the
     * group of a member's host. The group of any other host, such as a bastion, never restores a backup.
     */
    public Optional<String> restoringGroup() {
        if (cluster.group() != null || !cluster.isMemberHost()) {
            return Optional.ofNullable(cluster.group());
        }
        try {
            return new GroupFinder(clients, Optional.empty())
                    .ofInstance(identity.instance().id());
        } catch (RollcallException e) {
            Log.of("backup").info("cannot look up this instance's Auto Scaling group: " + e.getMessage());
            return Optional.empty();
        }
    }
}
