package io.github.rollcall.harness;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdMembership;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcd.EtcdStatus;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/**
 * An Auto Scaling group of instances with loopback addresses, on which real members of etcd run: a whole cluster on one
 * machine. The members are started from what etcd-aws-cluster prints and nothing else. Thread-safe.
 */
public final class EtcdLab implements AutoCloseable {
    private static final Set<Integer> OCTETS = ConcurrentHashMap.newKeySet();

    private final Moto moto;
    private final Path folder;
    private final Map<String, Node> nodes = new ConcurrentHashMap<>();

    /** The group's name. */
    public final String group;
    /** AWS, as the nodes see it. */
    public final AwsProxy aws = AwsProxy.before(Moto.shared());

    private final int clientPort = Ports.next();
    private final int peerPort = Ports.next();
    private final Tls tls;

    private EtcdLab(int desired, boolean withTls) {
        // Recorded backups name their groups, and a restore is refused if such a group exists. A counter would repeat
        // these names.
        this(
                Moto.shared(),
                "etcd-" + ThreadLocalRandom.current().nextInt(100_000_000, 1_000_000_000),
                desired,
                withTls);
    }

    private EtcdLab(Moto moto, String group, int desired, boolean withTls) {
        this.moto = moto;
        this.group = group;
        try {
            folder = Files.createTempDirectory("rollcall-etcd");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        int octet;
        do {
            octet = ThreadLocalRandom.current().nextInt(2, 250);
        } while (!OCTETS.add(octet));
        tls = withTls ? Tls.forAddresses(folder, "127." + octet + ".1.", 4, 12) : null;
        moto.loopbackGroup(group, octet, desired);
    }

    /** A group of that size, with nothing running on its instances. */
    public static EtcdLab of(int desired) {
        return new EtcdLab(desired, false);
    }

    /** The same, with TLS and client certificates on both ports. */
    public static EtcdLab withTls(int desired) {
        return new EtcdLab(desired, true);
    }

    /** Returns a group of one instance with this group's name in another region. Its tools need that region too. */
    public EtcdLab namesakeIn(String region) {
        return new EtcdLab(moto.in(region), group, 1, false);
    }

    /** A group of that size that is a cluster already. */
    public static EtcdLab cluster(int size) {
        EtcdLab lab = of(size);
        lab.startAll(lab.nodes());
        lab.awaitMembers(lab.nodes());
        return lab;
    }

    /** Does on all of these at once what their units do, and fails unless all of them start. */
    public void startAll(List<Node> nodes, String... args) {
        startWhenDone(nodes, nodes.stream().map(n -> n.begin(args)).toList());
    }

    /**
     * Starts etcd on each when its tool has ended, and fails unless all of them end well. Where etcd has agreed on two new members
     * together, the first one's ends, for its list lacks the other, and is started again as by its unit. @param runs one a node
     */
    public void startWhenDone(List<Node> nodes, List<? extends ToolRun> runs) {
        // Whoever was added last has the whole list.
        Semaphore again = new Semaphore(nodes.size() - 1);
        List<CompletableFuture<Void>> starts = new ArrayList<>();
        for (int i = 0; i < nodes.size(); i++) {
            Node node = nodes.get(i);
            ToolRun run = runs.get(i);
            starts.add(CompletableFuture.runAsync(
                    () -> {
                        if (run.exit() != 0) {
                            throw new AssertionError(run.toString());
                        }
                        node.startEtcd(Way.ENVIRONMENT_FILE);
                        node.startAgainIfListWasOld(again);
                    },
                    task -> new Thread(task, "start-" + node).start()));
        }
        starts.forEach(CompletableFuture::join);
    }

    /** The group's instances now, sorted by id; those that were terminated have been replaced. */
    public List<Node> nodes() {
        return moto.group(group).stream().map(this::node).toList();
    }

    /** Changes the desired capacity. @return the instances that this has brought */
    public List<Node> scale(int desired) {
        Set<Node> before = new HashSet<>(nodes());
        moto.scaling.setDesiredCapacity(r -> r.autoScalingGroupName(group).desiredCapacity(desired));
        return nodes().stream().filter(n -> !before.contains(n)).toList();
    }

    /** Terminates an instance, with the etcd on it. @return the instance that the group has in its place */
    public Node replace(Node node) {
        Set<Node> before = new HashSet<>(nodes());
        node.terminate();
        return nodes().stream().filter(n -> !before.contains(n)).findFirst().orElseThrow();
    }

    /** Takes an instance out of the group; it runs on. */
    public void detach(Node node) {
        moto.scaling.detachInstances(
                r -> r.autoScalingGroupName(group).instanceIds(node.id).shouldDecrementDesiredCapacity(true));
    }

    /** Terminates an instance, and lowers the desired capacity: the group does not replace it. */
    public void retire(Node node) {
        node.kill();
        moto.scaling.terminateInstanceInAutoScalingGroup(
                r -> r.instanceId(node.id).shouldDecrementDesiredCapacity(true));
    }

    /** From now on EC2 knows an instance at another address of this machine, as after its interface was replaced. */
    public void moveInEc2(Node node, String address) {
        ec2Knows(nodes().stream()
                .map(n -> instance(n.id, n.id.equals(node.id) ? address : n.address))
                .toArray(String[]::new));
    }

    /** From now on EC2 knows these and no others. @param instances each as {@link #instance} makes it */
    public void ec2Knows(String... instances) {
        aws.heal();
        aws.answer(
                "DescribeInstances",
                AwsProxy.ALWAYS,
                "<DescribeInstancesResponse xmlns=\"http://ec2.amazonaws.com/doc/2016-11-15/\"><reservationSet><item>"
                        + "<instancesSet>" + String.join("", instances)
                        + "</instancesSet></item></reservationSet></DescribeInstancesResponse>");
    }

    /** An instance that runs, as EC2 describes it. @param privateIp or null @param interfaces each in EC2's XML */
    public static String instance(String id, String privateIp, String... interfaces) {
        return "<item><instanceId>" + id + "</instanceId><instanceState><code>16</code><name>running</name>"
                + "</instanceState>"
                + (privateIp == null ? "" : "<privateIpAddress>" + privateIp + "</privateIpAddress>")
                + "<networkInterfaceSet>" + String.join("", interfaces) + "</networkInterfaceSet></item>";
    }

    /** The certificate of an authority that no node trusts. */
    public Path otherAuthority() throws IOException {
        return Tls.forAddresses(Files.createDirectory(folder.resolve("other")), "127.1.1.", 1, 1)
                .certificate();
    }

    /** Creates a certificate for the group's addresses, and returns the variables that make etcd use it. */
    public Map<String, String> newTlsVariables() {
        String network = nodes().get(0).address.replaceFirst("\\d+$", "");
        return Tls.forAddresses(folder, network, 4, 12).etcdEnvironment();
    }

    private Node node(String id) {
        return nodes.computeIfAbsent(id, n -> new Node(n, moto.privateIp(n)));
    }

    /** All nodes that there ever were and that serve with a leader now. */
    public List<Node> serving() {
        return nodes.values().stream().filter(n -> n.serves()).toList();
    }

    /** The ids of all clusters that have a leader now: one, or something is very wrong. */
    public Set<Long> clusters() {
        return nodes.values().stream()
                .map(Node::status)
                .filter(s -> s != null && s.leader() != 0)
                .map(EtcdStatus::clusterId)
                .collect(Collectors.toSet());
    }

    /** The members, as the cluster has agreed on them, as soon as one serves. */
    public List<EtcdMember> members() {
        return Awaitility.await("a member that serves")
                .pollDelay(Duration.ZERO)
                .ignoreExceptions()
                .until(this::membership, Objects::nonNull)
                .members();
    }

    /** The members and their cluster, as the cluster has agreed on them. @throws RuntimeException when none serves now */
    public EtcdMembership membership() {
        EtcdConnection member = serving().get(0).etcd();
        // After a pause it would answer with an old list; what was applied before a linearizable read is in it.
        member.get("/any");
        return member.cluster().members();
    }

    /** Waits until exactly these have started, listed under their names, and all of them serve. */
    public void awaitMembers(List<Node> expected) {
        awaitMembers(expected, Duration.ofSeconds(90));
    }

    /** The same, for as long as that. */
    public void awaitMembers(List<Node> expected, Duration patience) {
        List<String> names = expected.stream().map(n -> n.id).sorted().toList();
        try {
            await(names, patience);
        } catch (ConditionTimeoutException e) {
            throw new AssertionError(expected.stream().map(Node::story).collect(Collectors.joining("\n")), e);
        }
    }

    private void await(List<String> names, Duration patience) {
        Awaitility.await("members " + names)
                .atMost(patience)
                .pollInterval(Duration.ofMillis(200))
                .ignoreExceptions()
                .until(() -> {
                    List<EtcdMember> members = membership().members();
                    List<String> started = members.stream()
                            .filter(EtcdMember::hasStarted)
                            .map(EtcdMember::name)
                            .sorted()
                            .toList();
                    return started.equals(names)
                            && members.size() == names.size()
                            && serving().stream()
                                    .map(n -> n.id)
                                    .sorted()
                                    .toList()
                                    .equals(names);
                });
    }

    /** A client of whichever members serve, as an application has it; to be closed. */
    public EtcdConnection client() {
        return client(Duration.ofSeconds(2));
    }

    private EtcdConnection client(Duration timeout) {
        return options()
                .connect(
                        nodes.values().stream()
                                .map(n -> URI.create(n.clientUrl()))
                                .toList(),
                        timeout);
    }

    /** Writes a key and reads it again, as an application does. @throws RuntimeException when the cluster stands still */
    public void write(String key) {
        try (EtcdConnection client = client(Duration.ofSeconds(10))) {
            client.transaction().put(key, "v").commit();
            if (client.get(key).isEmpty()) {
                throw new IllegalStateException(key + " was written and is not there");
            }
        }
    }

    /** Waits until the members take writes, as they do not while they elect a leader. */
    public void awaitQuorum() {
        Awaitility.await("a quorum").ignoreExceptions().untilAsserted(() -> write("/quorum"));
    }

    private EtcdOptions options() {
        return tls == null ? new EtcdOptions() : tls.options();
    }

    /** The options that every node of the group is told, without those of TLS. */
    public List<String> plainOptions(Path dataDir) {
        return List.of(
                "--data-dir",
                dataDir.toString(),
                "--client-port",
                String.valueOf(clientPort),
                "--peer-port",
                String.valueOf(peerPort),
                "--listen",
                "private",
                // What is slow on a busy machine is not away.
                "--peer-timeout",
                "5s");
    }

    /** The options that every node of the group is told. */
    public List<String> options(Path dataDir) {
        List<String> options = new ArrayList<>(plainOptions(dataDir));
        if (tls != null) {
            options.addAll(List.of("--client-scheme", "https", "--peer-scheme", "https"));
            options.addAll(tlsOptions());
        }
        return options;
    }

    /** Those that etcdctl is told, too; none without TLS. */
    public List<String> tlsOptions() {
        return tls == null ? List.of() : tls.toolOptions();
    }

    /** Returns a PATH that starts with the etcd, etcdctl and etcdutl of the version under test. */
    public static String pathWithEtcd() {
        return Servers.unpacked("etcd-server").resolve("usr/bin") + ":"
                + Servers.unpacked("etcd-client").resolve("usr/bin") + ":" + System.getenv("PATH");
    }

    /** Returns the program that has {@code snapshot restore} and {@code snapshot status}. etcdctl lost them in 3.6. */
    public static String snapshotProgram() {
        return Stream.of(pathWithEtcd().split(":"))
                .map(folder -> Path.of(folder, "etcdutl"))
                .filter(Files::isExecutable)
                .map(Path::toString)
                .findFirst()
                .orElseGet(() -> Servers.program("etcd-client", "etcdctl"));
    }

    /** The tool on a node, in this process, without any option. */
    public InProcess bare(Node node) {
        // By the option: of variables the SDK reads this process's own.
        return InProcess.script("EtcdAwsCluster")
                .on(node.metadata)
                .args("--endpoint-url", aws.url().toString());
    }

    @Override
    public void close() {
        nodes.values().forEach(Node::close);
        aws.close();
        Servers.delete(folder);
    }

    /** How etcd gets its parameters; the three that the README has. */
    public enum Way {
        /** {@code EnvironmentFile=}, line by line as systemd reads it. */
        ENVIRONMENT_FILE,
        /** {@code eval $(etcd-aws-cluster)}. */
        EVAL,
        /** {@code docker run --env-file}. */
        ENV_FILE
    }

    /** An instance of the group. */
    public final class Node implements AutoCloseable {
        /** Its instance id. */
        public final String id;
        /** Its private address. */
        public final String address;
        /** etcd's data directory. */
        public final Path dataDir;
        /** Where the parameters are written to. */
        public final Path parameters;

        private final MetadataServer metadata;
        private final Path log;
        private Process etcd;
        private EtcdConnection client;

        private Node(String id, String address) {
            this.id = id;
            this.address = address;
            metadata = MetadataServer.of(id, address);
            dataDir = folder.resolve(id);
            parameters = folder.resolve(id + ".env");
            log = folder.resolve(id + ".log");
        }

        /** The tool on this node, in this process. */
        public InProcess tool(String... args) {
            return bare(this).args(options(dataDir).toArray(String[]::new)).args(args);
        }

        /** Returns the tool as {@link #tool} does, with the AWS endpoint in a variable, so that one service can have its own. */
        public InProcess toolWithVariables() {
            return InProcess.script("EtcdAwsCluster")
                    .on(metadata)
                    .aws(aws.url())
                    .args(options(dataDir).toArray(String[]::new));
        }

        /** Returns everything that etcd has logged on this node. */
        public String etcdLog() {
            try {
                return Files.readString(log);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /** The tool, as a process on this node. */
        public ToolRunner process(String... args) {
            return own(ToolRunner.withoutJbang("EtcdAwsCluster")).args(args);
        }

        /** The members as its peer port tells, which asks for no user. */
        public EtcdMembership membersByPeerPort() throws IOException {
            HttpURLConnection http = (HttpURLConnection)
                    URI.create(peerUrl() + "/members").toURL().openConnection();
            http.setConnectTimeout(2_000);
            http.setReadTimeout(2_000);
            try (InputStream body = http.getInputStream()) {
                return EtcdMembership.ofPeer(
                        http.getHeaderField("X-Etcd-Cluster-Id"),
                        new String(body.readAllBytes(), StandardCharsets.UTF_8));
            }
        }

        /** Any command on this node. */
        public ToolRunner withAws(ToolRunner command) {
            return command.aws(aws.url()).on(metadata);
        }

        /** The tool on this node, started in another way. */
        public ToolRunner own(ToolRunner tool) {
            return withAws(tool).args(options(dataDir).toArray(String[]::new));
        }

        /** Returns the command with this node's AWS endpoint, metadata service and options. */
        public ToolCommand own(ToolCommand tool) {
            return tool.aws(aws.url()).on(metadata).args(options(dataDir).toArray(String[]::new));
        }

        /** The tool, as a unit starts it before etcd. */
        public InProcess.Run begin(String... args) {
            return tool("--output", parameters.toString()).args(args).start();
        }

        /** What a unit does: the tool, then etcd with what it has printed. */
        public InProcess.Run start(String... args) {
            InProcess.Run run = begin(args);
            if (run.exit() == 0) {
                startEtcd(Way.ENVIRONMENT_FILE);
            }
            return run;
        }

        /** etcd alone, with the parameters that were printed. */
        public void startEtcd(Way way) {
            startEtcd(way, Map.of());
        }

        /** The same, with variables that go before those that were printed. */
        public synchronized void startEtcd(Way way, Map<String, String> instead) {
            // The tool has just listened on this port, usually in this process.
            Ports.awaitRelease(address, peerPort);
            String program = Servers.program("etcd-server", "etcd");
            List<String> command = new ArrayList<>();
            if (way != Way.ENV_FILE) {
                String read = way == Way.EVAL
                        ? "p=$(cat \"$1\") || exit; set -a; eval \"$p\"; "
                        : "while IFS= read -r line; do export \"$line\"; done < \"$1\"; ";
                command.addAll(List.of("sh", "-c", read + "shift; exec \"$@\"", "sh", parameters.toString()));
            }
            command.add("env");
            instead.forEach((name, value) -> command.add(name + "=" + value));
            command.add(program);
            ProcessBuilder builder = new ProcessBuilder(command);
            Map<String, String> environment = builder.environment();
            environment.clear();
            environment.put("PATH", System.getenv("PATH"));
            environment.put("ETCD_DATA_DIR", dataDir.toString());
            if (tls != null) {
                environment.putAll(tls.etcdEnvironment());
            }
            if (way == Way.ENV_FILE) {
                environment.putAll(printed());
            }
            try {
                etcd = builder.redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                        .start();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            Servers.endWithThisProcess(etcd);
        }

        private synchronized void startAgainIfListWasOld(Semaphore permits) {
            Process first = etcd;
            first.onExit()
                    .thenRunAsync(
                            () -> {
                                boolean wasOld = first.exitValue() == 1 && story().contains("member count is unequal");
                                if (wasOld && permits.tryAcquire()) {
                                    start("--wait", "80s");
                                }
                            },
                            CompletableFuture.delayedExecutor(5, TimeUnit.SECONDS));
        }

        /** The parameters that were written, by name. */
        public Map<String, String> printed() {
            Map<String, String> all = new TreeMap<>();
            try {
                Files.readAllLines(parameters).forEach(line -> all.put(line.split("=", 2)[0], line.split("=", 2)[1]));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return all;
        }

        /** Where clients reach it. */
        public String clientUrl() {
            return (tls == null ? "http://" : "https://") + address + ":" + clientPort;
        }

        /** Where members reach it. */
        public String peerUrl() {
            return (tls == null ? "http://" : "https://") + address + ":" + peerPort;
        }

        /** A client of this member alone, which is kept. */
        public synchronized EtcdConnection etcd() {
            if (client == null) {
                client = options().connectToMember(URI.create(clientUrl()), Duration.ofSeconds(2));
            }
            return client;
        }

        /** Turns the cluster's authentication on, with {@code root} and this password, who may do everything. */
        public void enableAuth(String password) {
            post("auth/user/add", "{\"name\": \"root\", \"password\": \"" + password + "\"}");
            post("auth/role/add", "{\"name\": \"root\"}");
            post("auth/user/grant", "{\"user\": \"root\", \"role\": \"root\"}");
            post("auth/enable", "{}");
        }

        /** Raises an alarm for this member, such as {@code NOSPACE} or {@code CORRUPT}. */
        public void raiseAlarm(String type) {
            String member = Long.toUnsignedString(etcd().cluster().status().memberId());
            post(
                    "maintenance/alarm",
                    "{\"action\": \"ACTIVATE\", \"memberID\": \"" + member + "\", \"alarm\": \"" + type + "\"}");
        }

        private void post(String path, String json) {
            try {
                HttpURLConnection http = (HttpURLConnection)
                        URI.create(clientUrl() + "/v3/" + path).toURL().openConnection();
                http.setDoOutput(true);
                http.getOutputStream().write(json.getBytes(StandardCharsets.UTF_8));
                if (http.getResponseCode() != 200) {
                    throw new IllegalStateException(path + ": HTTP " + http.getResponseCode());
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /** What it says of itself, or null. */
        public EtcdStatus status() {
            if (!isRunning()) {
                return null;
            }
            try {
                return etcd().cluster().status();
            } catch (RuntimeException away) {
                return null;
            }
        }

        /** Whether it has a leader. */
        public boolean serves() {
            EtcdStatus status = status();
            return status != null && status.leader() != 0;
        }

        /** Whether its etcd runs. */
        public synchronized boolean isRunning() {
            return etcd != null && etcd.isAlive();
        }

        /** Ends etcd as a power cut does. */
        public synchronized void kill() {
            if (etcd != null) {
                Servers.stop(etcd);
            }
        }

        /** Stops etcd with SIGTERM, as systemd does, and waits until it has exited. */
        public synchronized void stop() {
            etcd.destroy();
            etcd.onExit().orTimeout(60, TimeUnit.SECONDS).join();
        }

        /** Stops etcd in its tracks: it takes connections and does not answer. */
        public void freeze() {
            signal("STOP");
        }

        /** Lets it go on. */
        public void thaw() {
            signal("CONT");
        }

        /** Ends the instance; the group replaces it. */
        public void terminate() {
            kill();
            moto.ec2.terminateInstances(r -> r.instanceIds(id));
        }

        /** Ends etcd and empties its disk; what was printed is gone too. */
        public void loseDisk() {
            kill();
            Servers.delete(dataDir);
            Servers.delete(parameters);
        }

        /** What it says of itself, and the end of etcd's log. */
        private String story() {
            try {
                List<String> lines = Files.exists(log) ? Files.readAllLines(log) : List.of();
                return this + (isRunning() ? " runs: " : " is off: ") + status() + "\n"
                        + String.join("\n", lines.subList(Math.max(0, lines.size() - 15), lines.size()));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private synchronized void signal(String name) {
            if (etcd == null) {
                return;
            }
            Servers.signal(etcd, name);
        }

        @Override
        public synchronized void close() {
            kill();
            if (client != null) {
                client.close();
            }
            metadata.close();
        }

        @Override
        public String toString() {
            return id;
        }
    }
}
