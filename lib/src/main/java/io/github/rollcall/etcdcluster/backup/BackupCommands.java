package io.github.rollcall.etcdcluster.backup;

import io.github.rollcall.tool.DaemonThreads;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RetryPolicies;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Implements {@code --backup} and {@code --list-backups}, which print their results on standard output. */
@NullMarked
public final class BackupCommands {
    private static final RetryPolicies RETRY = new RetryPolicies(Duration.ofSeconds(1), Duration.ofSeconds(10));

    private final BackupService service;
    private final Duration patience;
    private final Shutdown shutdown;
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
        this.patience = patience;
        this.shutdown = shutdown;
    }

    /**
     * Takes one backup, prints its key and deletes expired backups. A failure to delete is only a warning.
     *
     * @param members finds the client URLs of the members to try, once per attempt
     */
    public void backUp(Supplier<List<URI>> members) {
        Backup backup = stoppable(() -> retried(() -> service.take(members.get())));
        print(backup.key() + "\n");
        try {
            stoppable(() -> {
                service.prune(backup);
                return backup;
            });
        } catch (RollcallException e) {
            log.warn("the backup is stored, but expired backups were not deleted: " + e.getMessage());
        }
    }

    /** Prints the backups as a table, newest first. */
    public void printTable() {
        BackupListing.table(list(), BackupCommands::print);
    }

    /** Prints the backups as a JSON array, newest first. */
    public void printJson() {
        BackupListing.json(list(), BackupCommands::print);
    }

    private List<Backup> list() {
        return stoppable(() -> retried(service.store()::list));
    }

    private <T> T retried(Supplier<T> attempt) {
        long start = shutdown.nanoTime();
        return RETRY.retry(
                failure -> failure.isTransient()
                        && Duration.ofNanos(shutdown.nanoTime() - start).compareTo(patience) < 0,
                shutdown::sleepUnlessStopped,
                new OutageLog(log),
                attempt);
    }

    /** Runs the work on another thread, because a request to S3 cannot be interrupted. */
    private <T> T stoppable(Supplier<T> work) {
        CompletableFuture<T> result = CompletableFuture.supplyAsync(
                work, task -> new DaemonThreads("backup").newThread(task).start());
        shutdown.onRequest(() -> result.completeExceptionally(
                new RollcallException(ExitCode.TEMPORARY, "stopped by " + shutdown.await() + " before completion")));
        try {
            return result.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }

    private static void print(String text) {
        System.out.print(text);
        if (System.out.checkError()) {
            throw new RollcallException(ExitCode.CONFIG, "cannot write to standard output");
        }
    }
}
