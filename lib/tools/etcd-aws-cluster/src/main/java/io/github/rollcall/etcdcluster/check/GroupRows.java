package io.github.rollcall.etcdcluster.check;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.AwsChecks;
import io.github.rollcall.aws.internal.MetadataChecks;
import io.github.rollcall.check.internal.Checklist;
import io.github.rollcall.check.internal.Fact;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.check.internal.Remedies;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcd.internal.EtcdChecks;
import io.github.rollcall.etcdcluster.commands.ClusterCommands;
import io.github.rollcall.etcdcluster.history.BackupStore;
import io.github.rollcall.etcdcluster.start.EtcdClusterService;
import io.github.rollcall.etcdcluster.start.EtcdClusterService.Mode;
import io.github.rollcall.tool.Shutdown;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;

/** The rows of {@code --check} about the Auto Scaling group and its members. They come from the observation of a real run. */
@NullMarked
public final class GroupRows {
    private final Checklist list;
    private final ClusterCommands commands;
    private final Optional<BackupStore> store;
    private final Fact<AwsClients> aws;
    private final Fact<Optional<InstanceIdentity>> me;

    private GroupRows(
            Checklist list, ClusterCommands commands, Fact<AwsClients> aws, Fact<Optional<InstanceIdentity>> me) {
        this.list = list;
        this.commands = commands;
        this.store = commands.backups.store(commands.clients);
        this.aws = aws;
        this.me = me;
    }

    /** Adds the rows for this instance and its account. */
    public static GroupRows ofMember(Checklist list, ClusterCommands commands) {
        Fact<InstanceIdentity> me = MetadataChecks.instance(list, commands.identity);
        return new GroupRows(list, commands, AwsChecks.accountFor(list, commands.clients, me), me.map(Optional::of));
    }

    /** Adds the same rows for a client. With {@code --asg}, it need not run on an instance. */
    public static GroupRows ofClient(Checklist list, ClusterCommands commands) {
        return commands.cluster.group() == null
                ? ofMember(list, commands)
                : new GroupRows(list, commands, AwsChecks.account(list, commands.clients), Fact.of(Optional.empty()));
    }

    public Fact<AwsClients> aws() {
        return aws;
    }

    /** Returns this instance. Call it only after {@link #ofMember}. */
    public Fact<InstanceIdentity> instance() {
        return me.map(Optional::orElseThrow);
    }

    /** Observes the group for a command that cannot work without AWS. */
    public Fact<GroupChecks> observe(Mode mode, Fact<?> prerequisite) {
        return observeAfter(permissions(UnaryOperator.identity()).after(prerequisite), checksOf(mode));
    }

    /** Observes the group for {@code --client}. */
    public Fact<GroupChecks> observeAsClient() {
        return observeAfter(permissions(UnaryOperator.identity()).after(aws), GroupChecks::ofClient);
    }

    /**
     * Observes the group for a command that can use the local member if AWS refuses.
     *
     * @param severity turns a denial into the finding to report
     */
    public Fact<GroupChecks> observeEvenWithoutAws(Mode mode, UnaryOperator<Finding> severity) {
        return observeAfter(permissions(severity).optional(), checksOf(mode));
    }

    /** Adds the rows for etcd. Changing the members, taking a snapshot and defragmenting all need the root role. */
    public static Fact<EtcdConnection> rootAccess(Checklist rows, EtcdOptions etcd, List<URI> endpoints) {
        Fact<EtcdConnection> connection = EtcdChecks.cluster(rows, etcd, endpoints);
        rows.add("etcd root role", connection, any -> MemberChecks.rootRole(etcd, endpoints));
        return connection;
    }

    private Fact<?> permissions(UnaryOperator<Finding> severity) {
        GroupPermissions permissions = new GroupPermissions(list, aws, severity);
        return commands.cluster.group() == null
                ? permissions.ownGroup().after(permissions.instances())
                : permissions.instances();
    }

    private Function<EtcdClusterService, GroupChecks> checksOf(Mode mode) {
        return service -> new GroupChecks(service, mode, store.orElse(null));
    }

    private Fact<GroupChecks> observeAfter(Fact<?> prerequisite, Function<EtcdClusterService, GroupChecks> checks) {
        Fact<GroupChecks> group = list.find(
                "group",
                me.after(prerequisite),
                own -> list.closeAtEnd(Remedies.orElse(
                        "check --asg and the region",
                        () -> checks.apply(commands.service(own.orElse(null), Shutdown.byCode())))),
                GroupChecks::group);
        list.group("client ports", group, (rows, found) -> found.addClientPorts(rows));
        return group;
    }
}
