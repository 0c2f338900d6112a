import io.github.rollcall.harness.Servers;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** Runs the demo's commands, shows them and their output, and ends them all. Thread-safe. */
final class Commands {
    /** The environment of every command, as a person would export it; complete before a command runs that needs it. */
    final Map<String, String> exported = Collections.synchronizedMap(new LinkedHashMap<>());

    private final Page page;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Job> jobs = new ArrayList<>();
    private volatile boolean closing;

    Commands(Page page) {
        this.page = page;
    }

    /** Shows a command and runs it. @throws RollcallException where its exit code is that of an error */
    Job run(Node node, String command) {
        page.command(node, command);
        Job job = new Job(node, command, page::output);
        page.exit(job.exit());
        return job.checked();
    }

    /** Shows a command and runs it. The command is meant to fail with this exit code. */
    void runFailing(Node node, String command, int expected) {
        page.command(node, command);
        int exit = new Job(node, command, page::output).exit();
        page.exit(exit);
        if (exit != expected) {
            throw new RollcallException(
                    ExitCode.TEMPORARY, "'" + command + "' exited with " + exit + " instead of " + expected);
        }
    }

    /** Runs a command on several nodes at the same time, and shows one after the other. */
    void together(List<Node> nodes, String command) {
        List<Job> started = nodes.stream().map(node -> quietly(node, command)).toList();
        for (Job job : started) {
            page.command(job.node, command);
            int code = job.exit();
            job.lines.forEach(page::output);
            page.exit(code);
            job.checked();
        }
    }

    /** Starts a command without showing it. */
    Job quietly(Node node, String command) {
        return new Job(node, command, line -> {});
    }

    /** Starts a command that stays, and waits until it prints that text. */
    Job start(Node node, String command, String until) {
        page.command(node, command + " &");
        Job job = new Job(node, command, page::output);
        await("'" + until + "'", () -> job.lines.stream().anyMatch(line -> line.contains(until)));
        return job;
    }

    /** What a command prints that is not shown; nothing where it fails. */
    String output(Node node, String command) {
        Job job = quietly(node, command);
        return job.exit() == 0 ? String.join("\n", job.lines) : "";
    }

    /** Waits for five minutes at most: a first build waits for other JBangs. @throws RollcallException when that was too short */
    static void await(String what, Callable<Boolean> condition) {
        try {
            Awaitility.await()
                    .atMost(Duration.ofMinutes(5))
                    .pollInterval(Duration.ofMillis(100))
                    .until(condition);
        } catch (ConditionTimeoutException e) {
            throw new RollcallException(ExitCode.TEMPORARY, "timed out waiting for " + what, e);
        }
    }

    /** As one word of a command line. */
    static String quoted(Path path) {
        String text = path.toString();
        return text.matches("[\\w./@+-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }

    /** Whether {@link #endAll} has been called. */
    boolean isClosing() {
        return closing;
    }

    /** Ends every process; none is started after this. */
    void endAll() {
        List<Job> all;
        synchronized (jobs) {
            closing = true;
            all = List.copyOf(jobs);
        }
        all.forEach(Job::kill);
    }

    /** A command line, run by a shell that becomes it, in the environment of a node, or of none. */
    final class Job {
        private final Node node;
        private final String command;
        private final Process process;
        private final List<String> lines = new CopyOnWriteArrayList<>();
        private final Future<?> reader;

        Job(Node node, String command, Consumer<String> listener) {
            this.node = node;
            this.command = command;
            ProcessBuilder builder = new ProcessBuilder("sh", "-c", "exec " + command)
                    .redirectErrorStream(true)
                    .redirectInput(new File("/dev/null"));
            Map<String, String> environment = builder.environment();
            environment.keySet().removeIf(name -> name.matches("(AWS|ETCD|ETCDCTL|ELB|DOCKER)_.*|TARGET_GROUP"));
            // etcd 3.4 does not start on arm64 without it.
            environment.put("ETCD_UNSUPPORTED_ARCH", "arm64");
            environment.put("AWS_CONFIG_FILE", "/dev/null");
            environment.put("AWS_SHARED_CREDENTIALS_FILE", "/dev/null");
            exported.forEach((name, value) -> environment.put(name, value.replace("$PATH", System.getenv("PATH"))));
            if (node != null) {
                environment.putAll(node.environment());
            }
            synchronized (jobs) {
                if (closing) {
                    throw new RollcallException(ExitCode.TEMPORARY, "the demo has ended");
                }
                try {
                    process = builder.start();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
                jobs.add(this);
            }
            reader = threads.submit(() -> process.inputReader().lines().forEach(line -> {
                lines.add(line);
                listener.accept(line);
            }));
        }

        /** The exit code, once the process has ended and all of its output has been read. */
        int exit() {
            try {
                reader.get(10, TimeUnit.MINUTES);
                return process.waitFor();
            } catch (ExecutionException | TimeoutException | InterruptedException e) {
                throw new RollcallException(ExitCode.TEMPORARY, "'" + command + "' does not end", e);
            }
        }

        /** Takes the exit codes below those of errors for an answer. */
        Job checked() {
            if (exit() >= ExitCode.USAGE) {
                throw new RollcallException(ExitCode.TEMPORARY, "'" + command + "' ended with " + exit());
            }
            return this;
        }

        /** What it printed last; the command, if that is nothing. */
        String lastLine() {
            return lines.isEmpty() ? command : lines.get(lines.size() - 1);
        }

        /** Shows how it is ended with SIGTERM, and ends it. */
        void end() {
            page.command(node, "kill %1");
            // Process.destroy() would also close its output.
            Servers.signal(process, "TERM");
            page.exit(exit());
        }

        void kill() {
            Servers.stop(process);
        }
    }
}
