package io.github.rollcall.etcdcluster.backup;

import io.github.rollcall.etcdcluster.history.Backup;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Implements {@code --backup} and {@code --list-backups}, which print their results on standard output. */
@NullMarked
public final class BackupCommands {
    private final BackupService service;
    private final BackupWork attempts;
    private final Log log = Log.of("backup");

    /**
     * Creates the commands.
     *
     * @param service takes the backups
     * @param patience how long temporary failures are retried
     * @param shutdown stops a command immediately
     */
    public BackupCommands(BackupService service, Duration patience, Shutdown shutdown) {
        this.service = service;
        this.attempts = new BackupWork(patience, shutdown);
    }

    /**
     * Takes one backup, prints its key and deletes expired backups. A failure to delete is only a warning.
     *
     * @param members finds the client URLs of the members to try, once per attempt
     */
    public void backUp(Supplier<List<URI>> members) {
        Backup backup = attempts.retried(() -> service.take(members.get()));
        print(backup.key() + "\n");
        try {
            attempts.once(() -> {
                service.prune(backup);
                return backup;
            });
        } catch (RollcallException e) {
            log.warn("the backup is stored, but expired backups were not deleted: " + e.getMessage());
        }
    }

    /** Prints the backups as a table, newest first. */
    public void printTable() {
        list().table(BackupCommands::print);
    }

    /** Prints the backups as a JSON array, newest first. */
    public void printJson() {
        list().json(BackupCommands::print);
    }

    private BackupListing list() {
        return attempts.retried(service::list);
    }

    private static void print(String text) {
        System.out.print(text);
        if (System.out.checkError()) {
            throw new RollcallException(ExitCode.CONFIG, "cannot write to standard output");
        }
    }
}
