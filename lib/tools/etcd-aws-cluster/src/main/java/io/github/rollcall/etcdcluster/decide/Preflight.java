package io.github.rollcall.etcdcluster.decide;

import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.etcd.internal.Runbooks;
import io.github.rollcall.etcdcluster.files.DataDirectory;
import io.github.rollcall.etcdcluster.node.ClusterOptions;
import io.github.rollcall.etcdcluster.node.EtcdPaths;
import io.github.rollcall.etcdcluster.node.EtcdVersion;
import io.github.rollcall.etcdcluster.node.InstalledEtcd;
import io.github.rollcall.etcdcluster.node.RestoreCommand;
import io.github.rollcall.etcdcluster.node.VersionReport;
import io.github.rollcall.etcdcluster.observe.ClusterView;
import io.github.rollcall.etcdcluster.observe.Decision.Verdict;
import io.github.rollcall.etcdcluster.observe.DecisionLog;
import io.github.rollcall.etcdcluster.probe.ProbeResult.Kind;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.NullMarked;

/**
 * Refuses a start that would fail or would harm the other members, and warns about a doubtful one. Changes nothing. Not thread-safe.
 *
 * <p>The checks of etcd's version and of the directories are skipped if there is no etcd on the PATH. They are skipped with a
 * warning if {@code etcd --version} prints no version within 5 seconds.
 */
@NullMarked
public final class Preflight {
    private static final String QUOTA = "ETCD_QUOTA_BACKEND_BYTES";
    private static final long DEFAULT_QUOTA = 2L << 30;
    private static final String RAISE_QUOTA =
            "Raise the quota on this node and in the user data; see " + Runbooks.CHANGE_SETTING;
    private static final Set<Verdict> STARTS_WITHOUT_RESTORE =
            Set.of(Verdict.NEW, Verdict.JOIN, Verdict.REJOIN, Verdict.RESTART);

    private final InstalledEtcd installed;
    private final Map<String, String> variables;
    private final ToLongFunction<String> databaseSize;
    private final DecisionLog log;
    private boolean isRestoreCommandChecked;

    /**
     * Creates the checks.
     *
     * @param databaseSize returns the size in bytes of the database of the member at a client URL
     */
    public Preflight(
            InstalledEtcd installed,
            Map<String, String> variables,
            ToLongFunction<String> databaseSize,
            DecisionLog log) {
        this.installed = installed;
        this.variables = variables;
        this.databaseSize = databaseSize;
        this.log = log;
    }

    /** Throws a configuration error if this node's etcd must not be started as the verdict says. */
    public void check(ClusterView view, Verdict verdict) {
        switch (verdict) {
            case NEW, RESTORE -> checkSupported();
            case RESTART -> checkNoVersionIsSkipped(view);
            case REJOIN -> checkNewMember(view);
            case JOIN -> {
                checkNotOlderThanCluster(view);
                checkNewMember(view);
                installedVersion().ifPresent(version -> checkPaths(view.options(), version));
            }
            case UPDATE_PEER_URL, EJECT, REPLACE, LEAVE, PROMOTE, DONE, WAIT, REFUSE -> {}
        }
    }

    /** Logs the warnings of a start. {@code --check} has a row for each of them. */
    public void warn(ClusterView view, Verdict verdict) {
        EtcdVariables.conflicts(view).forEach(log::warn);
        if (STARTS_WITHOUT_RESTORE.contains(verdict)) {
            earlyUpgrade(view).ifPresent(log::warn);
            if (view.options().restore().needsStore()) {
                warnIfRestoreWouldFail();
            }
        }
    }

    /** Returns a warning if this node's etcd has the next minor version, and a member lacks the patch release for that upgrade. */
    public Optional<Finding> earlyUpgrade(ClusterView view) {
        return oldestMember(view)
                .flatMap(oldest -> oldest.missingPatch()
                        .flatMap(patch -> installedVersion()
                                .filter(version -> version.series().equals(oldest.nextSeries()))
                                .map(version -> Finding.warning(
                                        "the etcd on the PATH is " + version
                                                + ", but the cluster has a member with etcd " + oldest
                                                + ", so this upgrade can crash members",
                                        "every member needs etcd " + patch + " or later first; follow "
                                                + Runbooks.UPGRADE))));
    }

    /** Without this warning, a missing restore command would be noticed only after a total loss. */
    private void warnIfRestoreWouldFail() {
        if (isRestoreCommandChecked) {
            return;
        }
        isRestoreCommandChecked = true;
        try {
            RestoreCommand.find(installed);
        } catch (RollcallException e) {
            // A command that is only slow, as at the first boot from a new volume, is not missing.
            if (!e.isTransient()) {
                log.warn("--restore would fail after a total loss", String.valueOf(e.getMessage()));
            }
        }
    }

    /** An etcd that does not print its version may be a wrapper that works, so it does not prevent a start. */
    private Optional<EtcdVersion> installedVersion() {
        VersionReport report = installed.report();
        report.problem()
                .ifPresent(problem ->
                        log.warn("skipping the checks of etcd's version and directories", problem.problem()));
        return report.version();
    }

    /** An etcd on the PATH runs as the same user as this tool. */
    private void checkPaths(ClusterOptions options, EtcdVersion version) {
        EtcdPaths.logWarnings(variables, version).forEach(log::warn);
        EtcdPaths.refuseAny(EtcdPaths.dataProblems(options.dataDir(), options.walDir(), DataDirectory.NO_DATA));
        List<Finding> problems = new ArrayList<>(EtcdPaths.walProblems(options.walDir(), DataDirectory.NO_DATA));
        problems.addAll(EtcdPaths.logProblems(variables, version));
        if (EtcdPaths.isSandboxOfEtcd(variables)) {
            EtcdPaths.refuseAny(problems);
        }
        problems.forEach(log::warn);
    }

    private void checkNewMember(ClusterView view) {
        checkSupported();
        checkNoVersionIsSkipped(view);
        view.found(Kind.SERVING).stream()
                .mapToLong(member -> databaseSize.applyAsLong(member.clientUrl()))
                .max()
                .ifPresent(size -> checkQuota(size, "the cluster's database"));
    }

    private void checkSupported() {
        Optional<EtcdVersion> version = installedVersion();
        if (version.isPresent() && version.get().isBefore(EtcdVersion.OLDEST_SUPPORTED)) {
            throw RollcallException.withRemedy(
                    ExitCode.CONFIG,
                    "the etcd on the PATH is " + version.get(),
                    "install etcd 3.4 or later, also in the user data or the image",
                    null);
        }
    }

    /** One etcd 3.6 member in a 3.4 cluster crashes every 3.4 member, and they crash again on each restart. */
    private void checkNoVersionIsSkipped(ClusterView view) {
        oldestMember(view).ifPresent(oldest -> {
            Optional<EtcdVersion> version = installedVersion();
            if (version.isPresent()
                    && oldest.nextSeries().isBefore(version.get().series())) {
                throw mismatch(version.get(), oldest, "skipping a minor version can crash the other members");
            }
        });
    }

    private void checkNotOlderThanCluster(ClusterView view) {
        oldestMember(view).ifPresent(oldest -> {
            if (oldest.isBefore(EtcdVersion.OLDEST_SUPPORTED)) {
                throw refusal("the cluster has a member with etcd " + oldest
                        + "; upgrade it to 3.4 or later, one minor version at a time");
            }
            Optional<EtcdVersion> version = installedVersion();
            if (version.isPresent() && version.get().isBefore(oldest.series())) {
                throw mismatch(version.get(), oldest, "an older etcd cannot join");
            }
        });
    }

    /**
     * Refuses if this node's quota is below the size of the data that it will hold. Such a member raises the NOSPACE alarm, which
     * makes the whole cluster read-only.
     */
    public void checkQuota(long size, String data) {
        long quota = quota();
        if (quota > 0 && quota < size) {
            throw refusal(QUOTA + " is " + quota + ", but " + data + " has " + size + " bytes; this member would make"
                    + " the whole cluster read-only. " + RAISE_QUOTA);
        }
        if (quota == 0 && DEFAULT_QUOTA < size) {
            if (!variables.getOrDefault(QUOTA, "").isEmpty()) {
                throw refusal(QUOTA + " is 0, which means 2 GiB, but " + data + " has " + size + " bytes; this member"
                        + " would make the whole cluster read-only. " + RAISE_QUOTA);
            }
            // etcd may get its quota from a flag or a configuration file, which this tool cannot see.
            log.warn(
                    "check etcd's quota",
                    data + " exceeds etcd's default quota of 2 GiB, and " + QUOTA + " is not set");
        }
    }

    /** As in etcd, 0 selects the default and a negative value disables the quota. */
    private long quota() {
        String text = variables.getOrDefault(QUOTA, "");
        try {
            return text.isEmpty() ? 0 : Long.decode(text.replace("_", ""));
        } catch (NumberFormatException e) {
            throw new RollcallException(
                    ExitCode.CONFIG, QUOTA + " is '" + text + "': etcd expects a number of bytes", e);
        }
    }

    private static Optional<EtcdVersion> oldestMember(ClusterView view) {
        return view.probes().stream()
                .filter(probe -> probe.status() != null)
                .flatMap(probe -> EtcdVersion.find(probe.status().version()).stream())
                .min(Comparator.naturalOrder());
    }

    private static RollcallException mismatch(EtcdVersion installed, EtcdVersion oldest, String consequence) {
        return RollcallException.withRemedy(
                ExitCode.CONFIG,
                "the etcd on the PATH is " + installed + ", and the cluster has a member with etcd "
                        + oldest.seriesName() + ": " + consequence,
                "install etcd " + oldest.seriesName()
                        + " on this node and for new instances. To upgrade the cluster, follow " + Runbooks.UPGRADE,
                null);
    }

    private static RollcallException refusal(String sentence) {
        return new RollcallException(ExitCode.CONFIG, sentence);
    }
}
