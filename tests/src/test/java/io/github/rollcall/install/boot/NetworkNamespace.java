package io.github.rollcall.install.boot;

import com.sun.jna.NativeLibrary;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A new network namespace. One thread of this process lives in it, so that tests can open sockets there. */
final class NetworkNamespace implements AutoCloseable {
    private static final int CLONE_NEWNET = 0x40000000;

    private final ExecutorService thread = Executors.newSingleThreadExecutor();
    private final String threadId;

    NetworkNamespace() throws IOException {
        threadId = inside(() -> {
            if (NativeLibrary.getInstance("c").getFunction("unshare").invokeInt(new Object[] {CLONE_NEWNET}) != 0) {
                throw new IOException("cannot create a network namespace");
            }
            return Files.readSymbolicLink(Path.of("/proc/thread-self"))
                    .getFileName()
                    .toString();
        });
    }

    /** Returns the ID by which {@code ip} can refer to the namespace. */
    String id() {
        return threadId;
    }

    /** Returns the words that run a following command in the namespace. */
    List<String> enter() {
        return List.of("nsenter", "--net=/proc/" + ProcessHandle.current().pid() + "/task/" + threadId + "/ns/net");
    }

    /** Runs shell commands in the namespace. */
    void sh(String commands) {
        ToolRunner.Run run = ToolRunner.command(enter().toArray(String[]::new))
                .args("sh", "-ec", "PATH=$PATH:/usr/sbin:/sbin; " + commands)
                .run();
        if (run.exit() != 0) {
            throw new IllegalStateException(run.toString());
        }
    }

    /** Opens a channel in the namespace. Any thread can use the channel afterwards. */
    <T> T inside(Callable<T> open) throws IOException {
        try {
            return thread.submit(open).get();
        } catch (ExecutionException e) {
            throw new IOException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
    }

    @Override
    public void close() {
        thread.shutdown();
    }
}
