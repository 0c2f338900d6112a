import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.tool.TextTable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import java.util.stream.Stream;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;
import software.amazon.awssdk.services.s3.S3Client;

/** The demo's Auto Scaling group, with a metadata service for each instance, and its load balancers. Not thread-safe. */
final class Fleet {
    /** The group's name. */
    static final String GROUP = "fleet";

    private final Moto moto;
    private final Path lab;
    private final List<Node> nodes = new ArrayList<>();
    private char nextName = 'a';

    /** Which instances are registered, by the name of the load balancer. */
    private final Map<String, Supplier<List<String>>> balancers = new LinkedHashMap<>();

    /** Creates a group of three, the classic load balancer web and the target group api. The nodes' files are in {@code lab}. */
    Fleet(Moto moto, Path lab) {
        this.moto = moto;
        this.lab = lab;
        moto.loopbackGroup(GROUP, ThreadLocalRandom.current().nextInt(2, 250), 3);
        moto.group(GROUP).forEach(id -> addNode(id));
        addClassic("web");
        addTargetGroup("api");
    }

    /** Adds an empty target group of type instance. */
    void addTargetGroup(String name) {
        moto.targetGroup(name, TargetTypeEnum.INSTANCE);
        balancers.put(
                "tg/" + name,
                () -> moto.targets(name).stream()
                        .map(target -> target.split(":", 2)[0])
                        .toList());
    }

    /** Puts a target group behind a new Application Load Balancer. */
    void addListener(String targetGroup) {
        moto.listener(targetGroup);
    }

    /** Adds an empty S3 bucket, and returns its name. */
    String addBucket(String name) {
        try (S3Client s3 = moto.client(S3Client.builder().forcePathStyle(true))) {
            s3.createBucket(r -> r.bucket(name));
        }
        return name;
    }

    /** Writes an executable file that is removed with the demo, and returns its path. */
    Path addProgram(String name, String text) {
        try {
            Path file = Files.writeString(lab.resolve(name), text);
            return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Adds an empty classic load balancer. */
    void addClassic(String name) {
        moto.classic(name);
        balancers.put("elb/" + name, () -> moto.members(name));
    }

    private Node addNode(String id) {
        String name = String.valueOf(nextName++);
        String address = moto.privateIp(id);
        MetadataServer metadata = MetadataServer.of(id, address).targetState("InService");
        Map<String, String> environment = new LinkedHashMap<>();
        environment.put("AWS_EC2_METADATA_SERVICE_ENDPOINT", metadata.url().toString());
        environment.put("ETCD_DATA_DIR", lab.resolve(name).toString());
        Node node = new Node(name, id, address, metadata, environment);
        moto.ec2.createTags(r -> r.resources(id).tags(tag -> tag.key("Name").value(nameTag(node))));
        nodes.add(node);
        return node;
    }

    /** Returns the value of a node's tag {@code Name}. */
    static String nameTag(Node node) {
        return "node-" + node.name();
    }

    /** Returns an operator's computer. It has no metadata service, and does not read the state files of the real user. */
    Node laptop() {
        Map<String, String> environment = Map.of(
                "AWS_EC2_METADATA_DISABLED",
                "true",
                "XDG_STATE_HOME",
                lab.resolve("laptop").toString());
        return new Node("laptop", "", "", null, environment);
    }

    /** Runs an action while EC2 reports a node as stopped. The node's processes keep running. */
    void whileStopped(Node node, Runnable action) {
        moto.ec2.stopInstances(r -> r.instanceIds(node.id()));
        try {
            action.run();
        } finally {
            moto.ec2.startInstances(r -> r.instanceIds(node.id()));
        }
    }

    /** The nodes by id, as clustercron chooses the master. */
    List<Node> nodes() {
        return nodes.stream().sorted(Comparator.comparing(Node::id)).toList();
    }

    /** Terminates a node. @return the node that the group starts in its place */
    Node replace(Node lost) {
        moto.ec2.terminateInstances(r -> r.instanceIds(lost.id()));
        lost.metadata().close();
        nodes.remove(lost);
        List<String> known = nodes.stream().map(Node::id).toList();
        List<String> now = moto.group(GROUP);
        return addNode(
                now.stream().filter(id -> !known.contains(id)).findFirst().orElseThrow());
    }

    /** Returns true if the load balancer {@code elb/NAME} or {@code tg/NAME} has the node. */
    boolean isRegistered(String balancer, Node node) {
        return balancers.get(balancer).get().contains(node.id());
    }

    /** The nodes, and where each is registered. */
    TextTable table() {
        Stream<String> head = Stream.concat(Stream.of("NODE", "INSTANCE", "ADDRESS"), balancers.keySet().stream());
        TextTable table = new TextTable(head.toArray(String[]::new));
        for (Node node : nodes()) {
            Stream<String> states =
                    balancers.keySet().stream().map(one -> isRegistered(one, node) ? "registered" : "-");
            table.row(Stream.concat(Stream.of(node.name(), node.id(), node.address()), states)
                    .toArray());
        }
        return table;
    }
}
