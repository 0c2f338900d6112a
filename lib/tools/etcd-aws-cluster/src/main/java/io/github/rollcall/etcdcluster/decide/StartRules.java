package io.github.rollcall.etcdcluster.decide;

import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdMembership;
import io.github.rollcall.etcd.internal.Runbooks;
import io.github.rollcall.etcdcluster.node.ClusterOptions;
import io.github.rollcall.etcdcluster.node.EffectiveVariables;
import io.github.rollcall.etcdcluster.observe.ClusterView;
import io.github.rollcall.etcdcluster.observe.Decision;
import io.github.rollcall.etcdcluster.probe.ProbeResult;
import io.github.rollcall.etcdcluster.probe.ProbeResult.Kind;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Decides the next step for a node that is about to start etcd. The decision is a pure function of one observation. The table in
 * {@code docs/internals/etcd-decisions.md} lists the cases.
 *
 * <p>A node with data follows {@link RestartRules}. A node without data follows {@link JoinRules} if a cluster exists, and {@link
 * BootstrapRules} otherwise.
 */
@NullMarked
public final class StartRules {
    private StartRules() {}

    public static Decision decide(ClusterView view) {
        if (view.data().isInitialised()) {
            return ForcedStartRules.refusal(view).orElseGet(() -> new RestartRules(view).decide());
        }
        // An unprintable token must be reported before any member is changed.
        checkToken(view);
        return ignoredOutput(view)
                .map(Decision.class::cast)
                .or(() -> misplacedData(view))
                .orElseGet(() -> withoutData(view));
    }

    /** Refuses a node without data if its etcd would ignore the output, and would therefore start a cluster of its own. */
    public static Optional<Decision.Refuse> ignoredOutput(ClusterView view) {
        if (view.data().isInitialised()
                || !EffectiveVariables.hasConfigFile(view.options().variables())) {
            return Optional.empty();
        }
        return Optional.of(Decision.Refuse.withRemedy(
                EffectiveVariables.CONFIG_FILE
                        + " is set, so etcd would ignore this tool's output and start its own cluster",
                "move the file's settings, including its data directory, into variables, and remove this variable; see "
                        + Runbooks.VARIABLES));
    }

    public static void checkToken(ClusterView view) {
        EtcdEnvironment.checkPrintable("ETCD_INITIAL_CLUSTER_TOKEN=" + view.token());
    }

    private static Decision withoutData(ClusterView view) {
        boolean clusterExists = !view.found(Kind.SERVING, Kind.UNREADABLE).isEmpty()
                || !view.clusterIds().isEmpty();
        return clusterExists ? JoinRules.decide(view) : new BootstrapRules(view).decide();
    }

    /** Refuses if the data directory is probably empty only because the options do not match etcd's own. */
    private static Optional<Decision> misplacedData(ClusterView view) {
        ProbeResult here = view.at(view.peerUrl());
        if (here != null && here.isThere()) {
            return Optional.of(alreadyListening(here.clientUrl() + " or " + here.peerUrl()));
        }
        EtcdMembership known = view.knownMembers();
        EtcdMember me = known == null ? null : view.ownMember(known);
        if (me != null && view.answers(me)) {
            return Optional.of(alreadyListening(String.join(",", me.peerUrls())));
        }
        if (me != null && me.hasStarted() && !view.options().isDataDirGiven()) {
            // Treating this as a lost disk would remove a healthy member.
            return Optional.of(Decision.Refuse.withRemedy(
                    "the cluster lists this node as a started member, but "
                            + ClusterOptions.DEFAULT_DATA_DIR
                            + " has no data, and neither --data-dir nor ETCD_DATA_DIR is given",
                    "specify the data directory that etcd uses"));
        }
        return Optional.empty();
    }

    private static Decision alreadyListening(String urls) {
        return Decision.Refuse.withRemedy(
                "etcd or another program listens at " + urls + ", but the data directory is empty",
                "compare --data-dir, --peer-port and --peer-scheme with its settings; see " + Runbooks.TROUBLESHOOTING);
    }
}
