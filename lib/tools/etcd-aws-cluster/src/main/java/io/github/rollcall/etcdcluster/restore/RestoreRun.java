package io.github.rollcall.etcdcluster.restore;

import io.github.rollcall.etcdcluster.node.InstalledEtcd;
import io.github.rollcall.etcdcluster.node.RestoreCommand;
import io.github.rollcall.etcdcluster.snapshot.DownloadedBackup;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Runs the restore command, for a restore and for the drill alike. */
@NullMarked
record RestoreRun(InstalledEtcd installed, RestoreCommand command, Shutdown shutdown) {
    /**
     * The member that a snapshot is restored as.
     *
     * @param bump the amount that is added to the revision, or 0
     */
    public record Target(
            Path dataDir,
            Optional<Path> walDir,
            String name,
            String peerUrl,
            String initialCluster,
            String token,
            long bump) {}

    /** Starts a program whose output is already redirected. */
    public interface Starter {
        Process start(ProcessBuilder program) throws IOException;
    }

    /**
     * Restores a snapshot.
     *
     * @param limit the time after which the command is killed, or empty if the caller's service manager limits it
     * @throws RollcallException with exit code 65 if the command reports damaged data, and with 75 if it fails otherwise or is stopped
     */
    public void restore(
            DownloadedBackup snapshot, Target target, ProgramOutput output, Starter starter, Optional<Duration> limit)
            throws IOException {
        Process process =
                starter.start(output.redirect(installed.require(command.program(), arguments(snapshot, target))));
        shutdown.onRequest(process::destroyForcibly);
        CompletableFuture<Process> exited = process.onExit();
        if (limit.map(time -> exited.completeOnTimeout(process, time.toMillis(), TimeUnit.MILLISECONDS))
                .orElse(exited)
                .join()
                .isAlive()) {
            process.destroyForcibly().onExit().join();
            throw new RollcallException(ExitCode.TEMPORARY, command.program() + " did not finish: " + output.reason());
        }
        int exit = process.exitValue();
        if (exit != 0) {
            throw output.failure(command.program() + " could not restore it", exit);
        }
    }

    private static List<String> arguments(DownloadedBackup snapshot, Target target) {
        List<String> arguments = new ArrayList<>(List.of(
                "snapshot",
                "restore",
                snapshot.file().toString(),
                "--data-dir=" + target.dataDir,
                "--name=" + target.name,
                "--initial-advertise-peer-urls=" + target.peerUrl,
                "--initial-cluster=" + target.initialCluster,
                "--initial-cluster-token=" + target.token));
        target.walDir.ifPresent(wal -> arguments.add("--wal-dir=" + wal));
        // The download has verified the whole digest.
        arguments.add("--skip-hash-check");
        if (target.bump > 0) {
            arguments.add("--bump-revision=" + target.bump);
            arguments.add("--mark-compacted");
        }
        return arguments;
    }
}
