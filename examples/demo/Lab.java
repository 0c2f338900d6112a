import io.github.rollcall.harness.DockerServer;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Starts the demo's servers, builds the tools, and removes all processes and files at the end. */
@NullMarked
final class Lab {
    /** The tools are built in the order in which the demo shows them. */
    private static final List<String> TOOLS =
            List.of("clustercron", "elb-presence", "etcd-aws-cluster", "etcd-presence", "lbmanager", "rollcall");

    /**
     * The result of the start.
     *
     * @param noEtcd the reason why etcd is not available, if it is not
     * @param noDocker the reason why Docker is not available, if it is not
     */
    record Started(Fleet fleet, Optional<String> noEtcd, Optional<String> noDocker) {}

    private final Page page;
    private final Commands commands;
    private final Path root = checkout();
    private final Path folder = newFolder();
    private final Map<String, Future<?>> builds = new HashMap<>();
    private volatile @Nullable Moto moto;
    private volatile @Nullable DockerServer docker;

    Lab(Page page, Commands commands) {
        this.page = page;
        this.commands = commands;
        Servers.writeInto(folder);
    }

    /** Returns the command that starts a tool, as a user types it in the current folder. */
    String jbang() {
        return Path.of("").toAbsolutePath().equals(root) ? "./jbang" : Commands.quoted(root.resolve("jbang"));
    }

    /** Starts the servers concurrently, and reports them in a fixed order. The tools are built in the background. */
    Started start() {
        ExecutorService threads = Executors.newCachedThreadPool();
        Future<?> aws = threads.submit(this::startMoto);
        Future<?> etcd = threads.submit(this::fetchEtcd);
        Future<?> dockerd = threads.submit(this::startDocker);
        build(TOOLS);
        require(report("moto, in place of AWS", aws));
        Optional<String> noEtcd = report("etcd", etcd);
        Optional<String> noDocker = report("Docker", dockerd);
        return new Started(createFleet(), noEtcd, noDocker);
    }

    /** Starts only the simulated AWS, and waits until these tools are built. */
    Fleet startFleet(List<String> tools) {
        Future<?> aws = Executors.newSingleThreadExecutor().submit(this::startMoto);
        build(tools);
        require(report("moto, in place of AWS", aws));
        Fleet fleet = createFleet();
        tools.forEach(tool -> require(report(tool, Objects.requireNonNull(builds.get(tool)))));
        return fleet;
    }

    private void build(List<String> tools) {
        // ./jbang remembers what it has built, so the tools can later start on several nodes at once.
        ExecutorService builder = Executors.newSingleThreadExecutor();
        tools.forEach(tool -> builds.put(tool, builder.submit(() -> prepare("jbang", tool + " --version"))));

        page.text("Preparing. The first run downloads the servers and builds the tools, which can take a few minutes.");
        page.print("");
    }

    private Fleet createFleet() {
        Moto started = Objects.requireNonNull(moto);
        exportVariables(started);
        return new Fleet(started, folder);
    }

    /** Waits until a tool is built. */
    void awaitTool(String tool) {
        page.print("");
        require(report(tool, Objects.requireNonNull(builds.get(tool))));
    }

    private void startMoto() {
        prepare("tests/servers", "moto");
        moto = Moto.start();
    }

    private void fetchEtcd() {
        try {
            new ServerSocket(Ports.next(), 1, InetAddress.getByAddress(new byte[] {127, 2, 1, 4})).close();
        } catch (IOException e) {
            throw new RollcallException(
                    ExitCode.UNAVAILABLE, "a cluster needs loopback addresses besides 127.0.0.1", e);
        }
        prepare("tests/servers", "etcd");
    }

    private void startDocker() {
        String user = System.getProperty("user.name");
        if (!"root".equals(user)) {
            throw new RollcallException(ExitCode.UNAVAILABLE, "Docker needs root, and this is " + user);
        }
        prepare("tests/servers", "docker");
        // The daemon has its own network namespace. Without forwarding, each docker run would print a warning.
        docker = DockerServer.start("--ip-forward=true");
    }

    private void exportVariables(Moto aws) {
        String path = Stream.of("etcd-server", "etcd-client", "docker.io", "docker-cli")
                .map(debianPackage -> Servers.unpacked(debianPackage).resolve("usr/bin"))
                .filter(Files::isDirectory)
                .map(programs -> programs + ":")
                .collect(Collectors.joining());
        if (!path.isEmpty()) {
            commands.exported.put("PATH", path + "$PATH");
        }
        commands.exported.put("AWS_ENDPOINT_URL", aws.url().toString());
        commands.exported.put("AWS_REGION", Moto.REGION);
        commands.exported.put("AWS_ACCESS_KEY_ID", "demo");
        commands.exported.put("AWS_SECRET_ACCESS_KEY", "demo");
        Optional.ofNullable(docker).ifPresent(server -> commands.exported.put("DOCKER_HOST", server.host()));
    }

    /** Runs a program of the checkout without showing its output. */
    private void prepare(String program, String args) {
        Commands.Job job = commands.quietly(null, Commands.quoted(root.resolve(program)) + " " + args);
        if (job.exit() != 0) {
            throw new RollcallException(ExitCode.UNAVAILABLE, job.lastLine());
        }
    }

    /** Prints the name of a step, waits for it, and prints its result. Returns the reason if the step failed. */
    private Optional<String> report(String step, Future<?> preparation) {
        page.begin(String.format("  %-24s ", step));
        try {
            preparation.get();
            page.print(page.paint(Page.GREEN, "ready"));
            return Optional.empty();
        } catch (ExecutionException e) {
            String reason =
                    String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage());
            page.print(page.paint(Page.YELLOW, "not available: " + reason));
            return Optional.of(reason);
        } catch (InterruptedException e) {
            throw new RollcallException(ExitCode.TEMPORARY, "interrupted", e);
        }
    }

    private static void require(Optional<String> failure) {
        if (failure.isPresent()) {
            throw new RollcallException(ExitCode.UNAVAILABLE, failure.get());
        }
    }

    private static Path checkout() {
        Path home = Path.of(Objects.requireNonNullElse(System.getenv("ROLLCALL_HOME"), ""))
                .toAbsolutePath();
        if (!Files.exists(home.resolve("tests/servers"))) {
            throw new RollcallException(ExitCode.CONFIG, "the demo needs a checkout: run ./jbang demo in one");
        }
        return home;
    }

    private static Path newFolder() {
        Path cache = Servers.cache();
        if (!Commands.quoted(cache).equals(cache.toString())) {
            // The path appears in command lines that users copy.
            throw new RollcallException(
                    ExitCode.CONFIG,
                    "the cache folder is " + cache
                            + ": set XDG_CACHE_HOME to a path without spaces or special characters");
        }
        try {
            Files.createDirectories(cache);
            // The name is short because the folder contains sockets, whose paths have a length limit.
            int number = ThreadLocalRandom.current().nextInt(1_000_000);
            return Files.createDirectory(cache.resolve("demo-" + Integer.toString(number, 36)));
        } catch (IOException e) {
            throw new RollcallException(
                    ExitCode.CONFIG, "cannot write to " + cache + ": set XDG_CACHE_HOME to a writable folder", e);
        }
    }

    /** Ends every process and deletes every file of the demo. No command starts after this call. */
    void removeEverything() {
        commands.endAll();
        Optional.ofNullable(docker).ifPresent(DockerServer::close);
        Optional.ofNullable(moto).ifPresent(Moto::close);
        for (int attempt = 0; attempt < 50 && Files.exists(folder); attempt++) {
            try {
                Servers.delete(folder);
            } catch (UncheckedIOException e) {
                // A process that is exiting can still write to the folder. The loop tries again.
            }
            if (Files.exists(folder)) {
                LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
            }
        }
        page.print("");
        page.print(page.paint(
                Page.DIM, Files.exists(folder) ? "Could not remove " + folder : "Everything has been removed."));
    }
}
