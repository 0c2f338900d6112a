package io.github.rollcall.clustercron.command;

import io.github.rollcall.process.ChildProcess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * Passes the output of a run's attempts to clustercron's own streams, and keeps its end for {@code --keep-output}. If both streams
 * lead to the same file, the command gets one pipe for both, so that its lines stay in order. Not thread-safe.
 */
@NullMarked
final class JobOutput {
    private final OutputTail tail = new OutputTail();
    private List<OutputPump> pumps = List.of();
    private Optional<String> loss = Optional.empty();

    /** Starts one attempt. */
    ChildProcess start(List<String> command) {
        CompletableFuture<Optional<Process>> started = new CompletableFuture<>();
        pumps = List.of(
                OutputPump.start(stream(started, Process::getInputStream), tail::appendOutput, System.out),
                OutputPump.start(stream(started, Process::getErrorStream), tail::appendError, System.err));
        try {
            ChildProcess child =
                    isOneFile() ? ChildProcess.startGroupMerged(command) : ChildProcess.startGroupPiped(command);
            started.complete(Optional.of(child.process()));
            return child;
        } finally {
            // If the command was not started, this ends the pumps.
            started.complete(Optional.empty());
        }
    }

    private static CompletableFuture<InputStream> stream(
            CompletableFuture<Optional<Process>> process, Function<Process, InputStream> which) {
        return process.thenApply(started -> started.map(which).orElseGet(InputStream::nullInputStream));
    }

    private static boolean isOneFile() {
        try {
            return Files.isSameFile(Path.of("/proc/self/fd/1"), Path.of("/proc/self/fd/2"));
        } catch (IOException withoutProc) {
            return false;
        }
    }

    /** Waits for the rest of the output of the attempt that has exited. */
    void drain() {
        for (int i = 0; i < pumps.size(); i++) {
            if (!pumps.get(i).drain() && loss.isEmpty()) {
                loss = Optional.of("cannot write the job's output to standard " + (i == 0 ? "output" : "error")
                        + ", so it is incomplete; check the free disk space, or the program that reads it");
                // An alert shows the kept output, so it must have the reason.
                byte[] reason = ("\nclustercron: " + loss.get() + "\n").getBytes(StandardCharsets.UTF_8);
                tail.appendError(reason, reason.length);
            }
        }
    }

    /** Returns the error message if a part of the output did not reach clustercron's own streams. */
    Optional<String> loss() {
        return loss;
    }

    /** Returns the end of the output of all attempts. */
    String text() {
        return tail.text();
    }
}
