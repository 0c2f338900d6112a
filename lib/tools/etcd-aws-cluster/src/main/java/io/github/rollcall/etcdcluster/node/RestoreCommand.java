package io.github.rollcall.etcdcluster.node;

import io.github.rollcall.etcdcluster.history.Backup;
import io.github.rollcall.etcdcluster.history.RestoreRecord;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Diagnosis;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * The program that restores a snapshot: {@code etcdctl} for etcd 3.4, {@code etcdutl} or {@code etcdctl} for 3.5, and {@code
 * etcdutl} from 3.6 on. Immutable.
 */
@NullMarked
public record RestoreCommand(String program, EtcdVersion version) {
    /** The amount that etcd's recovery guide recommends. */
    public static final long REVISION_BUMP = RestoreRecord.BUMP_STEP;

    private static final EtcdVersion V3_5 = new EtcdVersion(3, 5, 0);
    private static final EtcdVersion V3_6 = new EtcdVersion(3, 6, 0);
    private static final String INSTALL = "install it, also in the user data or the image";

    /**
     * Finds the program on the PATH. If etcd is on the PATH, the program must have the same minor version, because it writes the
     * files that this etcd has to read.
     *
     * @throws RollcallException a configuration error if there is no such program, or a temporary failure if one timed out
     */
    public static RestoreCommand find(InstalledEtcd installed) {
        Optional<EtcdVersion> etcd = installed.report().version();
        List<RollcallException> problems = new ArrayList<>();
        for (String program : List.of("etcdutl", "etcdctl")) {
            VersionReport report = installed.reportOf(program, "version");
            report.problem().ifPresent(problems::add);
            Optional<RestoreCommand> found = report.version()
                    .filter(version -> etcd.isEmpty() || etcd.get().series().equals(version.series()))
                    .map(version -> new RestoreCommand(program, version))
                    .filter(RestoreCommand::canRestore);
            if (found.isPresent()) {
                return found.get();
            }
        }
        String needed = etcd.map(version -> (version.isBefore(V3_5) ? "etcdctl " : "etcdutl ") + version.seriesName())
                .orElse("etcdutl (or etcdctl for etcd 3.4)");
        boolean isTemporary = problems.stream().anyMatch(RollcallException::isTransient);
        String reason = problems.isEmpty()
                ? INSTALL
                : problems.stream().map(Throwable::getMessage).collect(Collectors.joining("; "));
        throw Diagnosis.mayEndWith(
                new RollcallException(
                        isTemporary ? ExitCode.TEMPORARY : ExitCode.CONFIG,
                        "a restore needs " + needed + " on the PATH; " + reason),
                INSTALL);
    }

    /** Throws a configuration error if the backup was taken from a newer minor version of etcd. */
    public void checkCanRestore(Backup backup) {
        EtcdVersion.find(backup.etcdVersion())
                .filter(writer -> version.isBefore(writer.series()))
                .ifPresent(writer -> {
                    throw RollcallException.withRemedy(
                            ExitCode.CONFIG,
                            "backup %s was taken from etcd %s, but this host has %s %s"
                                    .formatted(backup.key(), writer, program, version),
                            "install etcd " + writer.seriesName(),
                            null);
                });
    }

    private boolean canRestore() {
        return !version.isBefore(EtcdVersion.OLDEST_SUPPORTED) && (program.equals("etcdutl") || version.isBefore(V3_6));
    }

    /** Returns the revision bump, or 0 before 3.4.27 and 3.5.10, which added {@code --bump-revision}. */
    public long bump() {
        EtcdVersion first = version.isBefore(V3_5) ? new EtcdVersion(3, 4, 27) : new EtcdVersion(3, 5, 10);
        return version.isBefore(first) ? 0 : REVISION_BUMP;
    }
}
