package io.github.rollcall.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Runs tools as a user does, through {@code ./jbang} and real JBang, as processes whose AWS and metadata service are on
 * loopback and whose environment has nothing of ours in it. Immutable; the methods that change something give a new one.
 */
public final class ToolRunner implements ToolCommand {
    private static final Path ROOT = Path.of(Objects.requireNonNullElse(System.getenv("ROLLCALL_ROOT"), ".."))
            .toAbsolutePath()
            .normalize();
    /** What a process needs of our environment: to find programs, and the caches that are warm. */
    private static final List<String> INHERITED = List.of(
            "PATH", "HOME", "LANG", "JBANG_REPO", "JBANG_DIR", "JBANG_CACHE_DIR", "XDG_CACHE_HOME", "MAVEN_OPTS");

    /**
     * The time after which a build, an installation or a boot counts as hung. Such a step needs up to two minutes of CPU time, and
     * it can get as little as a tenth of one core while other tests run. Beside all boot scenes, it gets even less.
     */
    public static final Duration LONG_PATIENCE = Duration.ofMinutes(Tier.size(20, 60));

    /** The newest of this machine, where tests/run has found one: what commands are installed for, and bundles made by. */
    public static final Path NEWEST_JDK = Stream.of(
                    System.getProperty("rollcall.newest.jdk"),
                    System.getenv("ROLLCALL_SECOND_JDK"),
                    System.getProperty("java.home"))
            .filter(home -> home != null && !home.isEmpty())
            .map(Path::of)
            .findFirst()
            .orElseThrow();

    private static final Pattern JBANG = Pattern.compile("(^|[/ ])jbang( |$)|\\.(java|jsh)( |$)");
    private static final Set<String> THROUGH_JBANG = ConcurrentHashMap.newKeySet();
    /** Two that are installed into one folder. */
    private static final Set<String> TOGETHER = Set.of("clustercron", "elb-presence");

    private static final Map<String, ToolRunner> INSTALLED = new ConcurrentHashMap<>();

    /**
     * Options for a short-lived JVM in a test that is not about its start. They turn off bytecode verification, which takes a
     * sixth of the CPU time of a start. Installed commands, bundles and scripts under JBang still verify the same classes.
     */
    public static final List<String> QUICK_START =
            List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote");

    private final List<String> command;
    private final Map<String, String> environment;

    private ToolRunner(List<String> command, Map<String, String> environment) {
        this.command = command;
        this.environment = environment;
    }

    /** The checkout that is used: {@code ROLLCALL_ROOT}, or for Maven, which works in {@code tests}, the folder above. */
    public static Path root() {
        return ROOT;
    }

    /** The checkout's version, which stands in {@code pom.xml}. */
    public static String version() {
        try {
            return Files.readString(ROOT.resolve("pom.xml")).replaceFirst("(?s).*?<version>([^<]+)</version>.*", "$1");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A tool by its alias, with nothing listening where AWS and the metadata service would be. */
    public static ToolRunner tool(String alias) {
        built();
        if (alias.equals("shell") || alias.endsWith(".jsh")) {
            TrainedShell.require();
        }
        return command(ROOT.resolve("jbang").toString(), alias);
    }

    /** A tool of this checkout by the class of its script, with the options and jars that JBang gives it, but without JBang. */
    public static ToolRunner withoutJbang(String scriptClass) {
        return java(scriptClass, Path.of(System.getProperty("java.home")), QUICK_START);
    }

    /** Returns the same tool on the JDK with this home, without {@link #QUICK_START}. */
    public static ToolRunner withoutJbang(String scriptClass, Path jdk) {
        return java(scriptClass, jdk, List.of());
    }

    private static ToolRunner java(String scriptClass, Path jdk, List<String> moreOptions) {
        List<String> command = new ArrayList<>(List.of(jdk.resolve("bin/java").toString()));
        command.addAll(Scripts.options(scriptClass));
        command.addAll(moreOptions);
        List<String> jars = classPath(scriptClass).stream().map(Path::toString).toList();
        command.addAll(List.of("-cp", String.join(":", jars), scriptClass));
        return command(command.toArray(String[]::new))
                .env("JAVA_HOME", jdk.toString())
                .env("ROLLCALL_HOME", ROOT.toString());
    }

    /** A checkout in which all is built already: {@code install --from} it needs no JBang. */
    public static Path built() {
        return Scripts.CHECKOUT;
    }

    /**
     * A tool as the command that {@code install} makes of it, with units beside it, for the {@link #NEWEST_JDK}: no JBang, and no
     * home needed. Nothing else is in its folder, but that {@code clustercron} and {@code elb-presence} have one together.
     */
    public static ToolRunner installed(String alias) {
        return INSTALLED.computeIfAbsent(alias, tool -> {
            Path folder =
                    Commands.FOLDER.resolve(NEWEST_JDK.getFileName()).resolve(TOGETHER.contains(alias) ? "two" : alias);
            Path bin = folder.resolve("bin");
            if (Commands.PREPARED != null && Files.isExecutable(bin.resolve(alias))) {
                return command(bin.resolve(alias).toString());
            }
            // The commands are for all users, whatever root's umask is.
            Run install = withoutJbang("Install", NEWEST_JDK)
                    .under("sh", "-c", "umask 077; exec \"$@\"", "sh")
                    .args(alias, "--from", built().toString(), "--to", bin.toString())
                    .args("--systemd", "--unit-dir", folder.resolve("units").toString())
                    .start();
            // Those of other tests go first, one at a time, each of which takes a while on a busy machine.
            if (install.exit(LONG_PATIENCE) != 0
                    || !install.out().isEmpty()
                    || install.err().contains("warning")) {
                throw new IllegalStateException(install.toString());
            }
            return command(bin.resolve(alias).toString());
        });
    }

    /** Returns a tool as the command of its unpacked bundle, which the {@link #NEWEST_JDK} builds. */
    public static ToolRunner bundled(String alias) {
        return INSTALLED.computeIfAbsent(alias + " as a bundle", tool -> {
            Path bundles = Commands.FOLDER.resolve("bundles");
            Path unpacked = Commands.FOLDER.resolve("unpacked");
            if (!Files.exists(bundles.resolve(Bundles.fileName(alias, ".tar.gz")))) {
                // A bundle that is already unpacked there would be in the way of the build.
                Servers.delete(Bundles.root(alias, unpacked));
                Bundles.buildAsRelease(alias, bundles, unpacked);
            }
            if (!Files.exists(Bundles.root(alias, unpacked))) {
                Bundles.unpack(alias, bundles, unpacked);
            }
            return Bundles.command(alias, Bundles.root(alias, unpacked));
        });
    }

    /** Returns the folder whose subfolders {@code bundles} and {@code unpacked} have the results of {@link #bundled}. */
    public static Path commandsFolder() {
        return Commands.FOLDER;
    }

    /** Returns the name of a tool's bundle among its {@link #ways}. */
    public static String bundleRow(String alias) {
        return alias + ", bundle";
    }

    /**
     * Returns the ways to start a tool in a benchmark, by their names in a table. The first is the unpacked bundle.
     * {@code tests/bench --full} adds the installed command and JBang, and {@code --also} adds the commands in other folders.
     */
    public static Map<String, ToolRunner> ways(String alias) {
        Map<String, ToolRunner> ways = new LinkedHashMap<>();
        ways.put(bundleRow(alias), bundled(alias));
        if (System.getenv("ROLLCALL_BENCH_FULL") != null) {
            ways.put(alias + ", installed", installed(alias));
            ways.put("./jbang " + alias, tool(alias));
        }
        System.getenv().getOrDefault("ROLLCALL_BENCH_ALSO", "").lines().forEach(folder -> {
            String command = Path.of(folder, alias).toString();
            ways.put(command, command(command));
        });
        return ways;
    }

    /** A JDK's release, such as 25. @param jdk its home */
    public static int release(Path jdk) {
        try {
            return Files.readString(jdk.resolve("release"))
                    .lines()
                    .filter(line -> line.startsWith("JAVA_VERSION="))
                    .map(line -> Integer.valueOf(line.replaceAll("\\D*(\\d+).*", "$1")))
                    .findFirst()
                    .orElseThrow();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The option for a JVM with tests of its own, by which it takes what is built already. */
    public static String optionToTakeWhatIsBuilt() {
        return "-D" + Scripts.BUILT_BEFORE + "=" + built();
    }

    /** The jars that a script runs from, its own first. */
    public static List<Path> classPath(String scriptClass) {
        return Scripts.jars(scriptClass);
    }

    /** The jars of JBang itself. */
    public static Path jbangsOwnJars() {
        return Scripts.JBANG;
    }

    /** Any command, with the environment of a tool. */
    public static ToolRunner command(String... command) {
        return new ToolRunner(List.of(command), environment());
    }

    /** The environment of a tool: nothing listens where AWS and the metadata service would be. */
    static Map<String, String> environment() {
        Map<String, String> environment = new TreeMap<>();
        for (String name : INHERITED) {
            if (System.getenv(name) != null) {
                environment.put(name, System.getenv(name));
            }
        }
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put(
                "XDG_STATE_HOME",
                ROOT.resolve("tests/target/state-" + ProcessHandle.current().pid())
                        .toString());
        environment.put("AWS_REGION", Moto.REGION);
        environment.put("AWS_ACCESS_KEY_ID", "AKIAROLLCALLTEST");
        environment.put("AWS_SECRET_ACCESS_KEY", "test");
        environment.put("AWS_CONFIG_FILE", "/dev/null");
        environment.put("AWS_SHARED_CREDENTIALS_FILE", "/dev/null");
        // The discard port: nothing listens there, and it is not AWS.
        environment.put("AWS_ENDPOINT_URL", "http://127.0.0.1:9");
        environment.put("AWS_EC2_METADATA_SERVICE_ENDPOINT", "http://127.0.0.1:9");
        return environment;
    }

    /** With AWS here. */
    @Override
    public ToolRunner aws(URI endpoint) {
        return env("AWS_ENDPOINT_URL", endpoint.toString());
    }

    /** On the instance that this service tells of. */
    @Override
    public ToolRunner on(MetadataServer metadata) {
        return env("AWS_EC2_METADATA_SERVICE_ENDPOINT", metadata.url().toString())
                .env(METADATA_TIMEOUT, environment.getOrDefault(METADATA_TIMEOUT, METADATA_PATIENCE_SECONDS));
    }

    /**
     * Gives {@code ./jbang} and JBang their own caches in a folder. The shared caches have one lock, so a long build there makes
     * every other test that uses JBang wait.
     */
    public ToolRunner withOwnJbangCache(Path folder) throws IOException {
        Path cache = folder.resolve("cache");
        Path home =
                cache.resolve("rollcall").resolve(jbangsOwnJars().getParent().getFileName());
        if (!Files.exists(home)) {
            Files.createSymbolicLink(Files.createDirectories(home).resolve("lib"), jbangsOwnJars());
        }
        return env("XDG_CACHE_HOME", cache.toString())
                .env("JBANG_DIR", folder.resolve("jbang").toString())
                .env("JBANG_CACHE_DIR", null);
    }

    /** With a variable set, or with {@code null} unset. */
    @Override
    public ToolRunner env(String name, String value) {
        Map<String, String> changed = new TreeMap<>(environment);
        if (value == null) {
            changed.remove(name);
        } else {
            changed.put(name, value);
        }
        return new ToolRunner(command, changed);
    }

    /** With these arguments after those it has. */
    @Override
    public ToolRunner args(String... more) {
        List<String> longer = new ArrayList<>(command);
        longer.addAll(List.of(more));
        return new ToolRunner(List.copyOf(longer), environment);
    }

    /** The words of its command line, for a command that runs it. */
    public String[] words() {
        return command.toArray(new String[0]);
    }

    /** With another command before it, that runs it. */
    public ToolRunner under(String... runner) {
        List<String> longer = new ArrayList<>(List.of(runner));
        longer.addAll(command);
        return new ToolRunner(List.copyOf(longer), environment);
    }

    /** Starts it in the temporary folder, with no standard input. */
    @Override
    public Run start() {
        return start(Path.of(System.getProperty("java.io.tmpdir")), "");
    }

    /** Starts it in the temporary folder, with a standard input that says nothing and does not end. */
    public Run startWithOpenInput() {
        return start(Path.of(System.getProperty("java.io.tmpdir")), null);
    }

    /** Starts it in a folder, with this standard input. */
    public Run start(Path folder, String input) {
        boolean throughJbang =
                command.stream().anyMatch(word -> JBANG.matcher(word).find());
        if (throughJbang) {
            countStartOfJbang();
        }
        try {
            Path out = Files.createTempFile("rollcall", ".out");
            Path err = Files.createTempFile("rollcall", ".err");
            out.toFile().deleteOnExit();
            err.toFile().deleteOnExit();
            ProcessBuilder builder = new ProcessBuilder(withHearing(command))
                    .directory(folder.toFile())
                    .redirectOutput(out.toFile())
                    .redirectError(err.toFile());
            builder.environment().clear();
            builder.environment().putAll(environment);
            Process process = builder.start();
            Servers.endWithThisProcess(process);
            if (input != null) {
                process.getOutputStream().write(input.getBytes());
                process.getOutputStream().close();
            }
            return new Run(command, process, out, err, throughJbang ? LONG_PATIENCE : ToolRun.PATIENCE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void countStartOfJbang() {
        StackWalker.getInstance()
                .walk(frames -> frames.map(frame -> frame.getClassName() + " " + frame.getMethodName())
                        .filter(frame -> frame.matches("io\\.github\\.rollcall\\..*Test .*"))
                        .reduce((inner, outer) -> outer))
                .ifPresent(THROUGH_JBANG::add);
    }

    /** Returns how many test methods have started JBang so far. Each start costs seconds, and holds a lock that all tests share. */
    public static int testsThroughJbang() {
        return THROUGH_JBANG.size();
    }

    /** Under nohup, or in the background of a shell, a process would never see the SIGHUP or SIGINT that a test sends it. */
    private static List<String> withHearing(List<String> command) throws IOException {
        boolean deaf = Files.readAllLines(Path.of("/proc/self/status")).stream()
                .anyMatch(line -> line.startsWith("SigIgn:") && line.matches(".*[^048c]"));
        if (!deaf) {
            return command;
        }
        List<String> longer = new ArrayList<>(List.of("env", "--default-signal=HUP,INT"));
        longer.addAll(command);
        return longer;
    }

    /** Runs it to its end. */
    @Override
    public Run run() {
        Run run = start();
        run.exit();
        return run;
    }

    /** A tool that runs or has run. Thread-safe. */
    public static final class Run implements ToolRun {
        private final List<String> command;
        private final Process process;
        private final Path out;
        private final Path err;
        private final Duration patience;

        private Run(List<String> command, Process process, Path out, Path err, Duration patience) {
            this.patience = patience;
            this.command = command;
            this.process = process;
            this.out = out;
            this.err = err;
        }

        @Override
        public Duration patience() {
            return patience;
        }

        @Override
        public int exit() {
            return exit(patience);
        }

        /** The exit code, when it has ended within this time. @throws IllegalStateException when it has not */
        public int exit(Duration patience) {
            try {
                if (!process.waitFor(patience.toSeconds(), TimeUnit.SECONDS)) {
                    close();
                    throw new IllegalStateException("does not end: " + this);
                }
                return process.exitValue();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException(e);
            }
        }

        @Override
        public String out() {
            return read(out);
        }

        /** Without JBang's own lines about building. */
        @Override
        public String err() {
            return errWithBuilding().replaceAll("(?m)^\\[?jbang[]:].*\\n", "");
        }

        /** What it has written to standard error so far. */
        public String errWithBuilding() {
            return read(err);
        }

        /** Gives it something to read, where its standard input is open. */
        public Run type(String text) {
            try {
                process.getOutputStream().write(text.getBytes());
                process.getOutputStream().flush();
                return this;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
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

        /** Sends a signal to it, and to it alone. @param name without {@code SIG} */
        @Override
        public Run signal(String name) {
            Servers.signal(process, name);
            return this;
        }

        @Override
        public boolean isAlive() {
            return process.isAlive();
        }

        /** Its process. */
        public ProcessHandle handle() {
            return process.toHandle();
        }

        /** Ends it and all that it started, at once. */
        @Override
        public void close() {
            Servers.stop(process);
        }

        @Override
        public String toString() {
            String state = process.isAlive() ? "running" : "exit " + process.exitValue();
            return command + " (" + state + ")\n--- stdout\n" + out() + "--- stderr\n" + errWithBuilding();
        }

        private static String read(Path file) {
            try {
                return Files.readString(file);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Where this process has its installed commands; any user may read there. */
    private static final class Commands {
        /** The folder of {@code tests/bench --commands}, which outlives this process, or null. */
        static final String PREPARED = System.getenv("ROLLCALL_BENCH_COMMANDS");

        static final Path FOLDER = PREPARED != null ? Path.of(PREPARED) : temporary();

        private static Path temporary() {
            Path folder;
            try {
                folder = Files.createTempDirectory(
                        "rollcall-installed",
                        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxr-xr-x")));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            Runtime.getRuntime().addShutdownHook(new Thread(() -> Servers.delete(folder)));
            return folder;
        }
    }
}
