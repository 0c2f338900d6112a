package io.github.rollcall.harness;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.Tool;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/**
 * Runs tools in this process, each with variables, a standard output, a standard error and signals of its own: what
 * is asked of {@link ToolRunner}, where no process is needed. Immutable; the methods that change something give a new one.
 */
public final class InProcess implements ToolCommand {
    private static final Map<Path, Class<?>> SCRIPTS = new ConcurrentHashMap<>();

    private final Supplier<Tool> tool;
    private final Map<String, String> environment;
    private final List<String> args;

    private InProcess(Supplier<Tool> tool, Map<String, String> environment, List<String> args) {
        this.tool = tool;
        this.environment = environment;
        this.args = args;
    }

    /** A tool by its alias or its class, {@code elb-presence} or {@code ElbPresence}, with nothing listening where AWS would be. */
    public static InProcess script(String tool) {
        return of(() -> tool(tool));
    }

    /** A tool by its script: {@code etcd-hosts.java} has the class {@code EtcdHosts}. */
    public static InProcess script(Path script) {
        return of(() -> made(SCRIPTS.computeIfAbsent(script, InProcess::compiled)));
    }

    /** A tool by its alias or its class, as picocli reads it. */
    public static Tool tool(String tool) {
        String name = (tool.equals("rollcall") ? "RollcallCommand" : tool.replace("-", "")) + ".java";
        try (Stream<Path> scripts = Files.list(ToolRunner.root().resolve("scripts"))) {
            return script(scripts.filter(s -> s.getFileName().toString().equalsIgnoreCase(name))
                            .findFirst()
                            .orElseThrow())
                    .tool
                    .get();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A tool that a test has made. */
    public static InProcess of(Supplier<Tool> tool) {
        return new InProcess(tool, ToolRunner.environment(), List.of());
    }

    /** What an action logs, as the user of a daemon sees it. @throws AssertionError where it threw something that is no answer for a user */
    public static String logOf(Runnable action) {
        Run run = of(() -> new Story(action)).run();
        if (run.exit() == ExitCode.SOFTWARE) {
            throw new AssertionError(run.err());
        }
        return run.err();
    }

    @Command(name = "story")
    private static final class Story extends Tool {
        private final Runnable action;

        Story(Runnable action) {
            this.action = action;
        }

        @Override
        public Integer call() {
            action.run();
            return ExitCode.OK;
        }
    }

    /** With AWS here. */
    @Override
    public InProcess aws(URI endpoint) {
        return env("AWS_ENDPOINT_URL", endpoint.toString());
    }

    /** On the instance that this service tells of. */
    @Override
    public InProcess on(MetadataServer metadata) {
        return env("AWS_EC2_METADATA_SERVICE_ENDPOINT", metadata.url().toString())
                .env(METADATA_TIMEOUT, environment.getOrDefault(METADATA_TIMEOUT, METADATA_PATIENCE_SECONDS));
    }

    /** With a variable set, or with {@code null} unset. */
    @Override
    public InProcess env(String name, String value) {
        Map<String, String> changed = new TreeMap<>(environment);
        if (value == null) {
            changed.remove(name);
        } else {
            changed.put(name, value);
        }
        return new InProcess(tool, changed, args);
    }

    /** With these arguments after those it has. */
    @Override
    public InProcess args(String... more) {
        List<String> longer = new ArrayList<>(args);
        longer.addAll(List.of(more));
        return new InProcess(tool, environment, List.copyOf(longer));
    }

    /** Starts it. */
    @Override
    public Run start() {
        return new Run(tool.get(), environment, args);
    }

    /** Runs it to its end. */
    @Override
    public Run run() {
        Run run = start();
        run.exit();
        return run;
    }

    private static Tool made(Class<?> type) {
        try {
            var constructor = type.getDeclaredConstructor();
            constructor.setAccessible(true);
            return (Tool) constructor.newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Class<?> compiled(Path script) {
        try {
            Path classes = Files.createTempDirectory("rollcall-script");
            Runtime.getRuntime().addShutdownHook(new Thread(() -> Servers.delete(classes)));
            compile(List.of(script), classes);
            String name = Pattern.compile("(?:^|-)(\\w)")
                    .matcher(script.getFileName().toString().replace(".java", ""))
                    .replaceAll(word -> word.group(1).toUpperCase(Locale.ROOT));
            return new URLClassLoader(new java.net.URL[] {classes.toUri().toURL()}, InProcess.class.getClassLoader())
                    .loadClass(name);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Compiles sources with all that the tests have. @throws IllegalStateException with the compiler's words */
    public static void compile(List<Path> sources, Path classes) {
        SourceCompiler.compile(sources, classes);
    }

    /** A tool that runs or has run. Thread-safe. */
    public static final class Run implements ToolRun {
        /** These are the names of the threads that {@code Stoppable} abandons. In a real process, the exit ends them. */
        private static final Set<String> WORKERS = Set.of("etcd-aws-cluster", "backup");

        private final ThreadGroup threads = new ThreadGroup("run");
        private final List<String> args;
        private final Shutdown shutdown = Shutdown.byCode();
        private final ByteArrayOutputStream out = new ByteArrayOutputStream();
        private final ByteArrayOutputStream err = new ByteArrayOutputStream();
        private final FutureTask<Integer> code;
        private volatile boolean isClosed;

        private Run(Tool tool, Map<String, String> environment, List<String> args) {
            this.args = args;
            code = new FutureTask<>(() -> {
                ThreadStreams.write(out, err);
                return Tool.run(tool, environment, shutdown, args.toArray(new String[0]));
            });
            Thread thread = new Thread(threads, code, "tool");
            thread.setDaemon(true);
            thread.start();
        }

        @Override
        public int exit() {
            return exit(PATIENCE);
        }

        /**
         * Returns the exit code, and fails if the tool does not exit within this time. After {@link #close}, it also waits for
         * abandoned work, which can still write files. After {@link #signal}, a test sees the state at the tool's own exit.
         */
        public int exit(Duration patience) {
            try {
                int exit = code.get(patience.toSeconds(), TimeUnit.SECONDS);
                if (isClosed) {
                    awaitWorkers(patience);
                }
                return exit;
            } catch (TimeoutException e) {
                throw new IllegalStateException("does not end: " + this, e);
            } catch (ExecutionException e) {
                throw new IllegalStateException(toString(), e.getCause());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException(e);
            }
        }

        private void awaitWorkers(Duration patience) throws InterruptedException, TimeoutException {
            for (Thread thread : Thread.getAllStackTraces().keySet()) {
                if (threads.equals(thread.getThreadGroup()) && WORKERS.contains(thread.getName())) {
                    thread.join(patience.toMillis());
                    if (thread.isAlive()) {
                        throw new TimeoutException("the thread " + thread.getName() + " is still running");
                    }
                }
            }
        }

        @Override
        public String out() {
            return out.toString(StandardCharsets.UTF_8);
        }

        @Override
        public String err() {
            return err.toString(StandardCharsets.UTF_8);
        }

        @Override
        public boolean isAlive() {
            return !code.isDone();
        }

        /** Waits until it has written something to standard error. @param text part of a line */
        public Run says(String text) {
            return says(text, 1);
        }

        /** Waits until it has written something to standard error that often. */
        public Run says(String text, int times) {
            awaitSaid(text, times);
            return this;
        }

        /** As if this signal had come. @param name without {@code SIG}: TERM, INT or HUP */
        @Override
        public Run signal(String name) {
            shutdown.signalled(name, Log.of("test"));
            return this;
        }

        /** Asks it to end, if it still runs. */
        @Override
        public void close() {
            isClosed = true;
            shutdown.request("the test is over");
        }

        @Override
        public String toString() {
            return args + " in this process (" + (isAlive() ? "running" : "ended") + ")\n--- stdout\n" + out()
                    + "--- stderr\n" + err();
        }
    }

    /** What the thread that makes it, and those that it starts, write to standard error until this is closed. */
    public static final class Recording implements AutoCloseable {
        private final ByteArrayOutputStream err = new ByteArrayOutputStream();
        private final OutputStream[] outer = ThreadStreams.OF_RUN.get();

        /** Begins, with what is logged by default. */
        public Recording() {
            Log.configure(Log.Format.text, Level.INFO);
            ThreadStreams.write(OutputStream.nullOutputStream(), err);
        }

        /** So far. */
        public String err() {
            return err.toString(StandardCharsets.UTF_8);
        }

        @Override
        public void close() {
            ThreadStreams.OF_RUN.set(outer);
        }
    }

    /** Standard output and error that belong to a thread and the threads that it starts. */
    private static final class ThreadStreams extends OutputStream {
        private static final InheritableThreadLocal<OutputStream[]> OF_RUN = new InheritableThreadLocal<>();

        static {
            System.setOut(new PrintStream(new ThreadStreams(0, System.out), true, StandardCharsets.UTF_8));
            System.setErr(new PrintStream(new ThreadStreams(1, System.err), true, StandardCharsets.UTF_8));
        }

        private final int which;
        private final OutputStream otherwise;

        private ThreadStreams(int which, OutputStream otherwise) {
            this.which = which;
            this.otherwise = otherwise;
        }

        static void write(OutputStream out, OutputStream err) {
            OF_RUN.set(new OutputStream[] {out, err});
        }

        private OutputStream stream() {
            OutputStream[] ofRun = OF_RUN.get();
            return ofRun == null ? otherwise : ofRun[which];
        }

        @Override
        public void write(int b) throws IOException {
            stream().write(b);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            stream().write(bytes, from, length);
        }

        @Override
        public void flush() throws IOException {
            stream().flush();
        }
    }
}
