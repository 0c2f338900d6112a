package io.github.rollcall.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.harness.DockerServer;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Servers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import software.amazon.awssdk.services.ec2.model.Instance;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;

/**
 * Plays a block of a page: each line after {@code $} is run, on an etcd, an AWS and an instance of its own, and what is
 * printed is to be what the block shows, in any order between two commands, but for ids, figures and times. Not thread-safe.
 */
final class Console implements AutoCloseable {
    private static final Pattern ID = Pattern.compile("i-[0-9a-f]{8,}");

    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private final Moto moto;
    private final EtcdServer etcd;
    private final List<String> instances;

    /** Those of the page, and those here that stand for them. */
    private final Map<String, String> ids = new LinkedHashMap<>();

    private final Map<String, Runnable> before = new LinkedHashMap<>();
    private final List<Run> runs = new ArrayList<>();
    private final StringBuilder printed = new StringBuilder();
    private final EtcdLab.Node node;
    private String self;
    private Run last;
    private Supplier<DockerServer> docker = DockerServer::shared;

    Console() {
        moto = opened(Moto.start());
        etcd = opened(EtcdServer.start());
        instances = Stream.generate(moto::instance)
                .limit(3)
                .map(Instance::instanceId)
                .sorted()
                .toList();
        self = instances.get(0);
        node = null;
    }

    /** For commands about the cluster of this one's group alone. */
    Console(EtcdLab.Node node) {
        moto = null;
        etcd = null;
        instances = List.of();
        this.node = node;
    }

    /** The classic load balancer {@code web} and the target group {@code api}, both empty. */
    void loadBalancers() {
        moto.classic("web");
        moto.targetGroup("api", TargetTypeEnum.INSTANCE);
    }

    /** Where etcd listens. */
    String etcd() {
        return etcd.url().toString();
    }

    /** One of three instances, in alphabetic order. */
    String instance(int n) {
        return instances.get(n);
    }

    /** The instance on which commands are run. */
    String self() {
        return self;
    }

    /** From now on commands are run on this one. */
    void is(int n) {
        self = instances.get(n);
    }

    void stop(String instance) {
        moto.ec2.stopInstances(r -> r.instanceIds(instance));
    }

    /** Registers instances with {@code web}. */
    void register(String... members) {
        for (String member : members) {
            moto.elb.registerInstancesWithLoadBalancer(
                    r -> r.loadBalancerName("web").instances(i -> i.instanceId(member)));
        }
    }

    /** Starts a daemon for this console, so that {@code --all} does not select the containers of other tests. */
    void useOwnDocker() {
        DockerServer own = opened(DockerServer.start());
        docker = () -> own;
    }

    /** Runs a container until the console is closed. */
    void container(String name, String... options) {
        docker.get().runContainer(name, options);
        open.push(() -> docker.get().docker("rm", "-f", name));
    }

    /** What has to happen so that a line is printed. @param line what it begins with */
    void before(String line, Runnable event) {
        before.put(line, event);
    }

    /** Sends a signal to the daemon that was started last. */
    void signal(String name) {
        runs.get(runs.size() - 1).signal(name);
    }

    /** Runs all of a block. @throws AssertionError when something else is printed */
    void play(String block) {
        List<String> expected = new ArrayList<>();
        for (String line : block.split("\n")) {
            if (line.startsWith("$ ")) {
                settle(expected);
                run(line.substring(2));
            } else if (line.equals("^C")) {
                settle(expected);
                signal("INT");
            } else {
                before.forEach((beginning, event) -> {
                    if (line.startsWith(beginning)) {
                        settle(expected);
                        event.run();
                    }
                });
                expected.add(shape(line));
            }
        }
        settle(expected);
    }

    private void settle(List<String> expected) {
        // etcd refuses a new member until the others have been connected for five seconds. The tool logs that wait.
        await().untilAsserted(() -> assertThat(all().lines()
                        .filter(line -> !line.matches(".*: waiting reason=.*unhealthy cluster.*"))
                        .map(Console::shape))
                .containsExactlyInAnyOrderElementsOf(expected));
    }

    private String all() {
        StringBuilder all = new StringBuilder(printed);
        runs.forEach(run -> all.append(run.out()).append(run.err()));
        return all.toString();
    }

    /** A line without what differs from run to run. */
    private static String shape(String line) {
        return line.replaceAll("i-[0-9a-f]{8,}", "i-ID")
                .replaceAll("\"run\":\"[^\"]*\"", "\"run\":\"ID\"")
                .replaceAll("\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z", "TIME")
                .replaceAll("\\d+\\.\\d+\\.\\d+\\.\\d+", "IP")
                .replaceAll("\\bid=[0-9a-f]+", "id=ID")
                .replaceAll("(?<==etcd)-\\d+$", "")
                .replaceAll("\\b\\d+(\\.\\d+)?(ms|s|m|h)\\b", "DURATION")
                .replaceAll("\\b\\d+\\b", "N")
                .replaceAll("\\s+", " ")
                .strip();
    }

    /** Runs one command; a daemon goes on running. */
    void run(String line) {
        String command = withOwnIds(line).replaceFirst("^\\./jbang ", "").replaceFirst(" &$", "");
        List<String> words = List.of(command.replace("\"\"", "''").split(" "));
        List<String> args = words.stream()
                .skip(1)
                .map(word -> word.equals("''") ? "" : word)
                .toList();
        switch (words.get(0)) {
            case "etcdctl" -> printed.append(etcdctl(args));
            case "cat" -> printed.append(read(node.parameters));
            case "etcd-aws-cluster" -> printed.append(etcdAwsCluster());
            default -> run(words, args);
        }
    }

    private void run(List<String> words, List<String> args) {
        InProcess tool = InProcess.script(words.get(0))
                .on(opened(MetadataServer.of(self, "10.0.0.1")))
                .env("ETCDCTL_ENDPOINTS", etcd.url().toString());
        tool = words.get(0).equals("etcd-presence")
                ? tool.env("DOCKER_HOST", docker.get().host())
                : tool.aws(moto.url());
        Run run = tool.args(args.toArray(String[]::new)).start();
        open.push(run);
        last = run;
        runs.add(run);
        if (!isDaemon(words)) {
            run.exit();
            runs.remove(run);
            printed.append(run.out()).append(run.err());
        }
    }

    /** Runs one command of a tool; a daemon until it is ready, and then until it has ended in order. */
    void runWell(String line) {
        run(line);
        Run run = last;
        if (run.isAlive()) {
            run.says(": ready").signal("TERM");
            runs.remove(run);
        }
        assertThat(run.exit()).as("%s", run).isZero();
    }

    private static boolean isDaemon(List<String> words) {
        return switch (words.get(0)) {
            case "lbmanager", "etcd-presence" ->
                words.size() == 1 || (words.get(1).startsWith("-") && !words.contains("--status"));
            case "elb-presence" -> !words.contains("--status");
            default -> false;
        };
    }

    private String withOwnIds(String line) {
        return ID.matcher(line)
                .replaceAll(id ->
                        Matcher.quoteReplacement(ids.computeIfAbsent(id.group(), i -> instances.get(ids.size()))));
    }

    private String etcdAwsCluster() {
        return node.start()
                .err()
                .replace(node.parameters.toString(), "/run/etcd/cluster")
                // etcd takes no changes in the first seconds after a start: those of the other members here.
                .replaceAll("(?m)^.*: (not yet .*unhealthy cluster\"|.*unhealthy cluster; retrying|recovered)\\n", "");
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String etcdctl(List<String> args) {
        List<String> command = new ArrayList<>(List.of(Servers.program("etcd-client", "etcdctl")));
        command.addAll(args);
        ProcessBuilder process = new ProcessBuilder(command).redirectErrorStream(true);
        process.environment().put("ETCDCTL_API", "3");
        process.environment().put("ETCDCTL_ENDPOINTS", etcd.url().toString());
        try {
            return new String(process.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private <T extends AutoCloseable> T opened(T one) {
        open.push(one);
        return one;
    }

    @Override
    public void close() throws Exception {
        while (!open.isEmpty()) {
            open.pop().close();
        }
    }
}
