///usr/bin/env true; exec jbang "$0" "$@"
//DESCRIPTION etcd-presence: from a container to its target group, and beside a shell script with docker events and
// etcdctl.
//JAVA 25+
//COMPILE_OPTIONS -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC
//RUNTIME_OPTIONS -Djava.util.logging.config.file=/dev/null
//DEPS io.github.rollcall:rollcall-parent:0.22.0@pom
//DEPS io.github.rollcall:rollcall:0.22.0
//DEPS io.etcd:jetcd-core
//DEPS software.amazon.awssdk:autoscaling
//DEPS software.amazon.awssdk:elasticloadbalancing
//DEPS software.amazon.awssdk:elasticloadbalancingv2
//DEPS software.amazon.awssdk:ec2
//DEPS software.amazon.awssdk:route53
//DEPS software.amazon.awssdk:s3
//DEPS software.amazon.awssdk:sts
//DEPS software.amazon.awssdk:url-connection-client
//DEPS io.prometheus:prometheus-metrics-core
//DEPS io.prometheus:prometheus-metrics-exposition-textformats
//DEPS org.wiremock:wiremock:3.13.3
//DEPS org.awaitility:awaitility:4.4.1
//SOURCES ../src/main/java/io/github/rollcall/harness/*.java

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.github.rollcall.harness.ContainerTargetGroup;
import io.github.rollcall.harness.DockerServer;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.EtcdWatcher;
import io.github.rollcall.harness.Measurements;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.TlsFront;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

class EtcdPresenceBench {
    /** One lease, kept alive by etcdctl; one docker inspect and one etcdctl put a port and event. */
    private static final String SHELL = """
            lease=$(etcdctl lease grant 60 | cut -d' ' -f2)
            etcdctl lease keep-alive "$lease" >/dev/null &
            trap 'kill %1; etcdctl lease revoke "$lease" >/dev/null; exit 0' TERM
            publish() {
              docker port "$1" | grep -v ':::' | while read -r port arrow address; do
                etcdctl put --lease="$lease" "$ROOT/$1/${port%/*}/host" 172.17.0.1 >/dev/null
                etcdctl put --lease="$lease" "$ROOT/$1/${port%/*}/port" "${address##*:}" >/dev/null
              done
            }
            for name in $(docker ps --format '{{.Names}}'); do publish "$name"; done
            docker events --filter type=container --format '{{.Action}} {{.Actor.Attributes.name}}' |
              while read -r action name; do
                case $action in
                  start) publish "$name" ;;
                  die) etcdctl del --prefix "$ROOT/$name/" >/dev/null ;;
                esac
              done &
            wait $!
            """;

    /**
     * {@code ROLLCALL_BENCH_CONTAINERS} lists the numbers of running containers. {@code ROLLCALL_BENCH_IDLE} sets the seconds for which
     * the idle tool is measured.
     */
    public static void main(String... args) throws Exception {
        int runs = args.length == 2 ? Integer.parseInt(args[1]) : 10;
        String levels = System.getenv().getOrDefault("ROLLCALL_BENCH_CONTAINERS", "20");
        int idleSeconds = Integer.parseInt(System.getenv().getOrDefault("ROLLCALL_BENCH_IDLE", "5"));
        Measurements reaction = new Measurements();
        Measurements idle = new Measurements();
        // Without its proxies, of which each port of each container would have two processes.
        try (DockerServer docker = DockerServer.start("--userland-proxy=false");
                EtcdServer etcd = EtcdServer.start()) {
            docker.docker(
                    "create",
                    "--name",
                    "probe",
                    "--label",
                    "rollcall.announce=alb/us-east-1/" + ContainerTargetGroup.NAME + "/multiple",
                    "-p",
                    "80",
                    DockerServer.IMAGE,
                    "/bin/busybox",
                    "sleep",
                    "1000000");
            System.out.printf(
                    "etcd-presence --announce and lbmanager, %d starts and ends of a container%n%s%n",
                    runs, chain(docker, etcd, runs));
            int there = 0;
            for (String level : levels.isBlank() ? new String[0] : levels.split(",")) {
                int containers = Integer.parseInt(level);
                IntStream.range(there, containers).parallel().forEach(n -> docker.runContainer("c" + n, "-p", "80"));
                there = containers;
                for (Map.Entry<String, ToolRunner> c : contestants(containers).entrySet()) {
                    String root = "/" + c.getKey().replaceAll("\\W+", "-") + containers;
                    ToolRunner tool = c.getValue()
                            .env("ROOT", root)
                            .env("DOCKER_HOST", docker.host())
                            .env("ETCDCTL_API", "3")
                            .env("ETCDCTL_ENDPOINTS", etcd.url().toString());
                    String who = c.getKey() + ", " + containers + " running";
                    System.err.println("measuring " + who);
                    measure(reaction, idle, who, tool, root, containers, runs, idleSeconds, docker, etcd);
                }
            }
        }
        System.out.printf("etcd-presence, %d starts and ends of a container%n%s%n", runs, reaction);
        System.out.printf("at rest, for %d s%n%s", idleSeconds, idle);
        System.exit(0);
    }

    /** Measures from Docker's timestamp of an event to the AWS call, beside the time until docker events prints the same event. */
    private static Measurements chain(DockerServer docker, EtcdServer etcd, int runs) throws Exception {
        System.err.println("measuring the chain from Docker to AWS");
        Measurements chain = new Measurements();
        Path jdk = Path.of(System.getProperty("java.home"));
        try (ContainerTargetGroup group = new ContainerTargetGroup();
                DockerEvents events = new DockerEvents(docker);
                TlsFront aws = TlsFront.before(group.url()).warmedUp();
                Run manager = aws.serving(ToolRunner.withoutJbang("LbManager", jdk))
                        .env("ETCDCTL_ENDPOINTS", etcd.url().toString())
                        .start();
                Run presence = ToolRunner.withoutJbang("EtcdPresence", jdk)
                        .env("DOCKER_HOST", docker.host())
                        .env("ETCDCTL_ENDPOINTS", etcd.url().toString())
                        .args("--all", "--announce", "--instance-id", "i-1")
                        .start()) {
            manager.says("ready");
            presence.says("ready");
            // The first round loads classes in both tools, so it is reported on its own.
            for (int i = 0; i <= runs; i++) {
                for (String action : List.of("start", "die")) {
                    boolean isStart = action.equals("start");
                    Instant before = Instant.now();
                    docker.docker(isStart ? "start" : "kill", "probe");
                    await(() -> group.targets().isEmpty() != isStart && events.hasPrintedSince(action, before));
                    String who = (isStart ? "start to RegisterTargets" : "die to DeregisterTargets")
                            + (i == 0 ? ", first time" : "");
                    double toCall = millis(events.last(action), group.changedAt());
                    double toEvent = millis(events.last(action), events.printed(action));
                    chain.add(who, "to AWS call ms", toCall);
                    chain.add(who, "to docker events ms", toEvent);
                    chain.add(who, "difference ms", toCall - toEvent);
                    // This keeps the calls below lbmanager's rate limit.
                    Thread.sleep(500);
                }
            }
        }
        return chain;
    }

    private static Map<String, ToolRunner> contestants(int containers) {
        Map<String, ToolRunner> map = ToolRunner.ways("etcd-presence");
        map.replaceAll((name, tool) -> tail(String.join(" ", tool.words())));
        if (containers <= 100) {
            String path = DockerServer.path() + ":"
                    + Path.of(Servers.program("etcd-client", "etcdctl")).getParent();
            map.put(
                    "sh, docker and etcdctl",
                    ToolRunner.command("bash", "-c", SHELL).env("PATH", path));
        }
        return map;
    }

    private static ToolRunner tail(String command) {
        return ToolRunner.command("sh", "-c", "exec " + command + " --all --root \"$ROOT\"");
    }

    private static void measure(
            Measurements reaction,
            Measurements idle,
            String who,
            ToolRunner tool,
            String root,
            int containers,
            int runs,
            int idleSeconds,
            DockerServer docker,
            EtcdServer etcd)
            throws Exception {
        try (EtcdWatcher watcher = EtcdWatcher.of(etcd, root + "/");
                DockerEvents events = new DockerEvents(docker)) {
            long start = System.nanoTime();
            try (Run run = tool.start()) {
                await(() -> watcher.now().size() == 2 * containers);
                idle.add(who, "start to all keys s", (System.nanoTime() - start) / 1e9);
                Thread.sleep(5_000);
                long revision = etcd.revision();
                double cpu = Measurements.cpu(run.handle());
                Thread.sleep(idleSeconds * 1_000L);
                idle.addMemory(who, run.handle());
                idle.add(who, "CPU %", (Measurements.cpu(run.handle()) - cpu) / idleSeconds * 100);
                idle.add(who, "etcd writes a minute", (etcd.revision() - revision) * 60.0 / idleSeconds);
                for (int i = 0; i < runs; i++) {
                    String key = root + "/probe/80/port";
                    docker.docker("start", "probe");
                    await(() -> watcher.now().containsKey(key));
                    reaction.add(who, "start to keys visible ms", millis(events.last("start"), last(watcher, key)));
                    docker.docker("kill", "probe");
                    await(() -> !watcher.now().containsKey(key));
                    reaction.add(who, "die to keys gone ms", millis(events.last("die"), last(watcher, key)));
                }
                long term = System.nanoTime();
                run.signal("TERM");
                await(() -> watcher.now().isEmpty());
                idle.add(who, "SIGTERM to all gone s", (System.nanoTime() - term) / 1e9);
                run.exit();
            }
        }
    }

    private static Instant last(EtcdWatcher watcher, String key) {
        return watcher.events().stream()
                .filter(event -> event.key().equals(key))
                .reduce((a, b) -> b)
                .orElseThrow()
                .at();
    }

    private static double millis(Instant from, Instant to) {
        return ChronoUnit.MICROS.between(from, to) / 1_000.0;
    }

    private static void await(java.util.function.BooleanSupplier condition) throws InterruptedException {
        long deadline = System.nanoTime() + Duration.ofMinutes(2).toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > deadline) {
                throw new IllegalStateException("does not happen");
            }
            Thread.sleep(5);
        }
    }

    /** When Docker says that something has happened to the probe. */
    private static final class DockerEvents implements AutoCloseable {
        private final Map<String, Instant> last = new ConcurrentHashMap<>();
        private final Map<String, Instant> printed = new ConcurrentHashMap<>();
        private final Process process;

        DockerEvents(DockerServer docker) throws IOException {
            ProcessBuilder builder = new ProcessBuilder(
                    "docker", "-H", docker.host(), "events", "--filter", "container=probe", "--format", "{{json .}}");
            builder.environment().put("PATH", DockerServer.path());
            process = builder.start();
            Thread reader = new Thread(this::read, "events");
            reader.setDaemon(true);
            reader.start();
        }

        private void read() {
            try (BufferedReader lines = process.inputReader()) {
                for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                    Instant now = Instant.now();
                    JsonObject event = JsonParser.parseString(line).getAsJsonObject();
                    last.put(
                            event.get("Action").getAsString(),
                            Instant.EPOCH.plusNanos(event.get("timeNano").getAsLong()));
                    printed.put(event.get("Action").getAsString(), now);
                }
            } catch (IOException ended) {
                // With the process.
            }
        }

        Instant printed(String action) {
            return printed.getOrDefault(action, Instant.EPOCH);
        }

        boolean hasPrintedSince(String action, Instant time) {
            return printed(action).isAfter(time);
        }

        Instant last(String action) {
            return last.get(action);
        }

        @Override
        public void close() {
            process.destroy();
        }
    }
}
