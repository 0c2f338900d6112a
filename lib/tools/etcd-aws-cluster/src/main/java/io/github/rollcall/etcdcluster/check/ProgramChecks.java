package io.github.rollcall.etcdcluster.check;

import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.etcd.internal.Runbooks;
import io.github.rollcall.etcdcluster.history.Backup;
import io.github.rollcall.etcdcluster.node.EtcdVersion;
import io.github.rollcall.etcdcluster.node.InstalledEtcd;
import io.github.rollcall.etcdcluster.node.RestoreCommand;
import io.github.rollcall.etcdcluster.node.VersionReport;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Checks etcd and its restore command. They are run only to print their versions.
 *
 * @param variables the environment, with the PATH
 */
@NullMarked
public record ProgramChecks(Map<String, String> variables) {
    /**
     * Checks the version of etcd.
     *
     * @param ifMissing the finding if there is no etcd on the PATH
     */
    public Finding etcd(Finding ifMissing) {
        return switch (new InstalledEtcd(variables).report()) {
            case VersionReport.Missing _ -> ifMissing;
            case VersionReport.Unknown(RollcallException reason) -> {
                Finding broken = Finding.failed(reason.exit(), reason.problem(), "check that etcd --version works");
                yield ifMissing.isFailed() ? broken : broken.orWarning("a start would not check the version");
            }
            case VersionReport.Known(EtcdVersion version)
            when version.isBefore(EtcdVersion.OLDEST_SUPPORTED) ->
                Finding.failed(
                        ExitCode.CONFIG,
                        "the etcd on the PATH is " + version,
                        "install etcd 3.4 or later, also in the user data or the image");
            case VersionReport.Known(EtcdVersion version) -> Finding.ok("the etcd on the PATH is " + version);
        };
    }

    /** Checks that there is a restore command, and that it is not older than the etcd that wrote the backup. */
    public Finding restoreCommand(Optional<Backup> backup) {
        RestoreCommand command;
        try {
            command = RestoreCommand.find(new InstalledEtcd(variables));
            backup.ifPresent(command::checkCanRestore);
        } catch (RollcallException e) {
            return Finding.failed(e);
        }
        String found = command.program() + " " + command.version();
        return command.bump() > 0
                ? Finding.ok(found + " is on the PATH")
                : Finding.warning(
                        found
                                + " cannot raise the revision, so your own programs that watch keys need a restart after a restore",
                        "install etcd 3.4.27, 3.5.10 or later, as in " + Runbooks.UPGRADE);
    }
}
