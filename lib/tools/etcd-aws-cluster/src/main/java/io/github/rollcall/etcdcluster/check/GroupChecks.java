package io.github.rollcall.etcdcluster.check;

import io.github.rollcall.check.internal.Checklist;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdMembership;
import io.github.rollcall.etcdcluster.decide.EtcdVariables;
import io.github.rollcall.etcdcluster.decide.JoinRules;
import io.github.rollcall.etcdcluster.decide.MemberRules;
import io.github.rollcall.etcdcluster.decide.Preflight;
import io.github.rollcall.etcdcluster.files.DataDirectory;
import io.github.rollcall.etcdcluster.group.GroupInstance;
import io.github.rollcall.etcdcluster.group.ScalingGroup;
import io.github.rollcall.etcdcluster.history.BackupStore;
import io.github.rollcall.etcdcluster.node.ClusterOptions;
import io.github.rollcall.etcdcluster.node.EtcdPaths;
import io.github.rollcall.etcdcluster.node.EtcdVersion;
import io.github.rollcall.etcdcluster.node.InstalledEtcd;
import io.github.rollcall.etcdcluster.node.RestoreChoice;
import io.github.rollcall.etcdcluster.observe.ClusterObserver;
import io.github.rollcall.etcdcluster.observe.ClusterObserver.Purpose;
import io.github.rollcall.etcdcluster.observe.ClusterView;
import io.github.rollcall.etcdcluster.observe.Decision;
import io.github.rollcall.etcdcluster.probe.ProbeResult;
import io.github.rollcall.etcdcluster.probe.ProbeResult.Kind;
import io.github.rollcall.etcdcluster.probe.Prober;
import io.github.rollcall.etcdcluster.start.ClusterJoiner;
import io.github.rollcall.etcdcluster.start.EtcdClusterService;
import io.github.rollcall.etcdcluster.start.EtcdClusterService.Mode;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The rows of {@code --check} that come from one observation of the group, which is made by the code of a real run.
 */
@NullMarked
public final class GroupChecks implements AutoCloseable {
    private final EtcdClusterService service;
    private final Mode mode;
    private final Prober prober;
    private final ClusterObserver observer;
    private final ClusterView view;
    private final Decision decision;

    /**
     * Observes the group and decides what a run would do. Changes nothing.
     *
     * @param store the backups that a start would consider, or null
     */
    public GroupChecks(EtcdClusterService service, Mode mode, @Nullable BackupStore store) {
        this(service, mode, store, Prober.Need.STATUS);
    }

    /** Observes the group as {@code --client} does, which needs no root role. */
    public static GroupChecks ofClient(EtcdClusterService service) {
        return new GroupChecks(service, Mode.CLIENT, null, Prober.Need.MEMBER_LIST);
    }

    private GroupChecks(EtcdClusterService service, Mode mode, @Nullable BackupStore store, Prober.Need need) {
        this.service = service;
        this.mode = mode;
        prober = service.options().prober(service.etcd(), need);
        observer = service.observer(prober, mode == Mode.START ? Purpose.START : Purpose.OWN_MEMBER);
        try (ClusterJoiner joiner = new ClusterJoiner(mode, observer, service.etcd(), store, service.shutdown())) {
            ClusterView observed = joiner.inspect();
            decision = joiner.decide(observed);
            view = lacksQuorum(observed) ? withStateOfMembers(observed) : observed;
        } catch (RuntimeException e) {
            prober.close();
            throw e;
        }
    }

    /** Rejects invalid options as a real run does, and returns the value of {@code --restore}. */
    public static RestoreChoice validate(ClusterOptions options) {
        options.check();
        return options.restore();
    }

    /** Checks that the data directory can be read. */
    public static Finding dataDirectory(ClusterOptions options) {
        DataDirectory data = DataDirectory.readWithoutMembers(options.dataDir(), options.walDir());
        return Finding.ok(options.dataDir()
                + (data.isInitialised()
                        ? " has the data of member " + Long.toHexString(data.memberId())
                        : " has no data"));
    }

    /**
     * Returns a finding for each path that etcd could not write, or one finding if there is no such path. They are warnings,
     * because the check may run as another user than etcd.
     */
    public static List<Finding> paths(ClusterOptions options) {
        DataDirectory data = DataDirectory.readWithoutMembers(options.dataDir(), options.walDir());
        Optional<EtcdVersion> installed =
                new InstalledEtcd(options.variables()).report().version();
        List<Finding> problems = new ArrayList<>(EtcdPaths.dataProblems(options.dataDir(), options.walDir(), data));
        if (installed.isEmpty()) {
            // If etcd runs in a container, this tool needs to write only for a restore.
            return data.isInitialised() || problems.isEmpty()
                    ? List.of(Finding.notChecked("this needs the version of the etcd on the PATH"))
                    : problems;
        }
        problems.addAll(EtcdPaths.walProblems(options.walDir(), data));
        problems.addAll(EtcdPaths.logProblems(options.variables(), installed.get()));
        problems.addAll(EtcdPaths.logWarnings(options.variables(), installed.get()));
        return problems.isEmpty()
                ? List.of(Finding.ok("etcd's data and logs are writable for " + System.getProperty("user.name")))
                : problems;
    }

    /** Returns the name of the group, if AWS reported it. */
    public Optional<String> name() {
        return Optional.of(view.group().name()).filter(name -> !name.isEmpty());
    }

    /** Describes the group. */
    public Finding group() {
        ScalingGroup group = view.group();
        if (group.asked().isEmpty() && group.desired() == 0) {
            return Finding.warning(
                    name().map(name -> "no instances of " + name + " are known").orElse("the group is not known"),
                    "check --asg and the group's desired capacity");
        }
        String detail = "%s has %s of %s instances"
                .formatted(group.name(), group.counted().size(), group.desired());
        return view.id().isEmpty() || view.self() != null || mode == Mode.CLIENT
                ? Finding.ok(detail)
                : Finding.warning(detail + ", but not this one", "check --asg");
    }

    /** Adds a row for the client port of every other instance. */
    public void addClientPorts(Checklist list) {
        others().forEach(probe ->
                list.report("client port of " + probe.who(), unlessStopped(probe, PortFindings.client(probe))));
    }

    /** Adds a row for the peer port of every other instance. */
    public void addPeerPorts(Checklist list) {
        others().filter(probe -> !probe.peerUrl().isEmpty())
                .forEach(probe ->
                        list.report("peer port of " + probe.who(), unlessStopped(probe, PortFindings.peer(probe))));
    }

    /**
     * Returns the finding for a start that would proceed although the cluster has no quorum, if this is such a start. It is
     * normal while several members restart.
     */
    public Optional<Finding> startWithoutQuorum() {
        EtcdMembership cluster = view.knownMembers();
        if (cluster == null || !lacksQuorum(view) || decision instanceof Decision.Halt) {
            return Optional.empty();
        }
        long remaining = cluster.members().stream()
                .filter(member -> !member.learner() && !view.isGone(member))
                .count();
        return remaining < ClusterView.quorum(ClusterView.voters(cluster))
                ? Optional.empty()
                : Optional.of(Finding.warning(
                        "the cluster has no quorum now: " + view.findings(), JoinRules.LOST_QUORUM_ADVICE));
    }

    /** Returns true if a member of a cluster that has ever had a quorum responds. */
    public boolean hasCluster() {
        return view.knownMembers() != null;
    }

    /**
     * Returns the client URL of a member that has a quorum.
     *
     * @throws RollcallException if there is none, or if two clusters respond
     */
    public URI servingMember() {
        if (MemberRules.client(view) instanceof Decision.Halt halt) {
            throw withRemedy(halt);
        }
        return URI.create(view.mostUpToDateMember().clientUrl());
    }

    /** Returns what was found on each instance, for a message. */
    public String findings() {
        return view.findings();
    }

    /** Checks that this instance's member is serving. */
    public Finding localMember() {
        EtcdMembership cluster = view.knownMembers();
        EtcdMember own = cluster == null ? null : view.ownMember(cluster);
        ProbeResult found = own == null ? null : view.of(own);
        return found != null && view.kindOf(found) == Kind.SERVING
                ? Finding.ok("serving at " + found.clientUrl())
                : Finding.failed(
                        ExitCode.UNAVAILABLE,
                        "this instance's member is not serving: " + view.findings(),
                        lacksQuorum(view)
                                ? JoinRules.LOST_QUORUM_ADVICE
                                : "check etcd on this instance, and the ports and certificates on this command line");
    }

    /** Reports what a run would do now. A start that has to wait for other instances is normal. */
    public Finding decision() {
        return switch (decision) {
            case Decision.WaitForBoot(String reason, String advice) ->
                Finding.warning("a start would wait: " + reason, advice);
            case Decision.Halt halt -> Finding.failed(withRemedy(halt));
            case Decision.New _,
                    Decision.Restore _,
                    Decision.Rejoin _,
                    Decision.Restart _,
                    Decision.Join _,
                    Decision.Change _,
                    Decision.Done _ -> Finding.ok(decision.verdict() + ": " + decision.reason());
        };
    }

    /** Checks that a new instance with this etcd and this quota could join the cluster. */
    public Finding compatibility() {
        InstalledEtcd installed = new InstalledEtcd(service.options().variables());
        if (view.mostUpToDateMember() == null || installed.report().version().isEmpty()) {
            return Finding.notChecked("this needs a running cluster, and the version of the etcd on the PATH");
        }
        Preflight preflight =
                new Preflight(installed, service.options().variables(), prober::databaseSize, observer.log());
        preflight.check(view, Decision.Verdict.JOIN);
        return preflight.earlyUpgrade(view).orElse(Finding.ok("this node's etcd version and quota fit the cluster"));
    }

    /** Adds a row for each of etcd's variables that conflicts with the output of a start, or one row if there is no conflict. */
    public void addVariables(Checklist list) {
        List<Finding> conflicts = EtcdVariables.conflicts(view);
        if (conflicts.isEmpty()) {
            list.report("etcd variables", Finding.ok("no variable conflicts with this tool's output"));
        }
        conflicts.forEach(conflict -> list.report("etcd variables", conflict));
    }

    /** Checks the space for the data. A member that has its data does not need it now, but its replacement will. */
    public Finding dataSpace(long needed) {
        Finding space = DiskCheck.space(service.options().dataDir(), needed);
        return view.data().isInitialised() ? space.orWarning("a replacement with the same disk may not fit") : space;
    }

    @Override
    public void close() {
        prober.close();
    }

    private Stream<ProbeResult> others() {
        return view.probes().stream().filter(probe -> !probe.who().equals(view.id()));
    }

    private static boolean lacksQuorum(ClusterView view) {
        return view.knownMembers() != null
                && view.mostUpToDateMember() == null
                && view.clusterIds().size() <= 1;
    }

    /** A member that has its data does not look up the other members in EC2. The remedy depends on which of them are gone. */
    private ClusterView withStateOfMembers(ClusterView observed) {
        try {
            ScalingGroup group = service.groups()
                    .withMembersElsewhere(
                            observed.group(), observed.knownMembers().members(), observed.urls());
            return observed.withGroup(group);
        } catch (RollcallException e) {
            Log.of("check").trace(e);
            return observed;
        }
    }

    private RollcallException withRemedy(Decision.Halt halt) {
        RollcallException failure = halt.failure();
        if (!lacksQuorum(view) || !(halt instanceof Decision.Wait)) {
            return failure;
        }
        String problem = failure.problem().replace(". " + JoinRules.LOST_QUORUM_ADVICE, "");
        return RollcallException.withRemedy(failure.exit(), problem, JoinRules.LOST_QUORUM_ADVICE, failure);
    }

    /** The ports of an instance that cannot run etcd now say nothing about the security group. */
    private Finding unlessStopped(ProbeResult probe, Finding finding) {
        GroupInstance instance = view.group().byId(probe.who());
        if (finding.result() == Finding.Result.OK) {
            return finding;
        }
        if (instance != null && !"running".equals(instance.state())) {
            String detail = "the instance is " + instance.words();
            return "stopped".equals(instance.state()) && isListed(probe)
                    ? Finding.warning(detail, "start the instance")
                    : Finding.notChecked(detail);
        }
        EtcdMembership cluster = view.knownMembers();
        if (cluster != null
                && !probe.isThere()
                && cluster.members().stream()
                        .anyMatch(member -> member.peerUrls().contains(probe.peerUrl()) && view.isGone(member))) {
            return Finding.notChecked("the instance of this member is terminated");
        }
        return lacksQuorum(view) && !finding.isFailed() && !probe.isThere() && !isListed(probe)
                ? Finding.notChecked("this instance is not a member, and cannot join until the cluster has a quorum")
                : finding;
    }

    private boolean isListed(ProbeResult probe) {
        EtcdMembership cluster = view.knownMembers();
        return cluster != null
                && cluster.members().stream()
                        .anyMatch(member -> member.peerUrls().contains(probe.peerUrl()));
    }
}
