package io.github.rollcall.aws.internal;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.IpAddress;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.HttpReply;
import io.github.rollcall.tool.internal.Retry;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.jspecify.annotations.NullMarked;
import org.w3c.dom.Node;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;
import org.xml.sax.helpers.DefaultHandler;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkClientException;

/** Looks up the addresses of an instance, in EC2 or in its own metadata service. */
@NullMarked
public final class InstanceAddresses {
    private static final List<String> ADDRESS_PATHS = List.of(
            "privateIpAddress", "privateIpAddressesSet/item/privateIpAddress", "ipv6AddressesSet/item/ipv6Address");

    /** EC2 releases the addresses of an instance in these states. */
    private static final Set<String> TERMINATED = Set.of("shutting-down", "terminated");

    private static final String INTERFACES = "network/interfaces/macs/";

    /**
     * An instance as EC2 lists it.
     *
     * @param addresses the addresses of all its network interfaces by the ID of their VPC, which is empty if it is not listed
     */
    public record Listed(boolean isTerminated, Map<String, Set<String>> addresses) {}

    private InstanceAddresses() {}

    /**
     * Returns the private IPv4 and the IPv6 addresses of all network interfaces in canonical form, by the ID of their VPC. The
     * result is empty only for a terminated instance.
     *
     * @throws RollcallException if the request fails, or if EC2 does not know the instance or its addresses
     */
    public static Map<String, Set<String>> byVpc(AwsClients aws, String id) {
        return find(aws, id)
                .orElseThrow(() ->
                        new RollcallException(ExitCode.CONFIG, "EC2 has no instance " + id + " in " + aws.region()));
    }

    /** Returns the addresses as {@link #byVpc} does, or nothing if EC2 does not know the instance. */
    public static Optional<Map<String, Set<String>>> find(AwsClients aws, String id) {
        return lookUp(aws, id).map(instance -> complete(instance, id));
    }

    /** Returns whatever EC2 lists about an instance. It repeats a failed request as often as a client of the SDK would. */
    public static Optional<Listed> lookUpWithRetries(AwsClients aws, String id) {
        return Retry.withBackoff(Duration.ofMillis(100), Duration.ofSeconds(2))
                .atMost(SingleAttempt.isActive() ? 1 : aws.retries() + 1)
                .get(() -> lookUp(aws, id));
    }

    private static Optional<Listed> lookUp(AwsClients aws, String id) {
        return select(AwsErrors.translate(() -> describe(aws, id)), "reservationSet/item/instancesSet/item")
                .filter(item -> text(item, "instanceId").equals(id))
                .findFirst()
                .map(InstanceAddresses::listed);
    }

    /**
     * Returns this instance's addresses as {@link #byVpc} does, without a permission. The VPC is an empty string if it is not listed.
     *
     * @param metadata returns the item at a path of the metadata service, or nothing if the item is not available
     * @throws RollcallException if the metadata service cannot be read
     */
    public static Map<String, Set<String>> ofThisInstance(Function<String, Optional<String>> metadata) {
        Map<String, Set<String>> addresses = new HashMap<>();
        for (String entry : lines(metadata, INTERFACES).toList()) {
            if (entry.matches("[0-9a-fA-F:]{17}/?")) {
                String folder = INTERFACES + entry.replace("/", "") + "/";
                String vpc = metadata.apply(folder + "vpc-id").orElse("");
                Stream.concat(lines(metadata, folder + "local-ipv4s"), lines(metadata, folder + "ipv6s"))
                        .forEach(address -> add(addresses, vpc, address));
            }
        }
        return addresses;
    }

    private static Stream<String> lines(Function<String, Optional<String>> metadata, String path) {
        return metadata.apply(path).orElse("").lines().map(String::strip);
    }

    private static void add(Map<String, Set<String>> addresses, String vpc, String address) {
        String canonical = IpAddress.canonical(address);
        if (canonical != null) {
            addresses.computeIfAbsent(vpc, key -> new HashSet<>()).add(canonical);
        }
    }

    private static Listed listed(Node instance) {
        Map<String, Set<String>> addresses = new HashMap<>();
        for (Node owner : Stream.concat(Stream.of(instance), select(instance, "networkInterfaceSet/item"))
                .toList()) {
            String vpc = text(text(owner, "vpcId").isEmpty() ? instance : owner, "vpcId");
            ADDRESS_PATHS.stream()
                    .flatMap(path -> select(owner, path))
                    .forEach(address ->
                            add(addresses, vpc, address.getTextContent().strip()));
        }
        return new Listed(TERMINATED.contains(text(instance, "instanceState/name")), addresses);
    }

    private static Map<String, Set<String>> complete(Listed instance, String id) {
        Map<String, Set<String>> addresses = instance.addresses();
        if (addresses.containsKey("") || (addresses.isEmpty() && !instance.isTerminated())) {
            throw new RollcallException(ExitCode.CONFIG, "EC2 lists no address or no VPC for " + id);
        }
        return addresses;
    }

    /** Throws the SDK's exceptions, so that {@link AwsErrors} classifies a failure as it does for every other call. */
    private static Node describe(AwsClients aws, String id) {
        // A filter returns no instance for an unknown ID, whereas a list of IDs would be an error.
        String filter = "Filter.1.Name=instance-id&Filter.1.Value.1=" + URLEncoder.encode(id, StandardCharsets.UTF_8);
        try {
            HttpReply reply = Ec2Query.send(aws, aws.region(), "DescribeInstances", filter);
            if (reply.status() != 200) {
                throw AwsServiceException.builder()
                        .statusCode(reply.status())
                        .awsErrorDetails(AwsErrorDetails.builder()
                                .errorCode(Ec2Query.errorCode(reply).orElse(""))
                                .build())
                        .build();
            }
            return parse(reply.bytes());
        } catch (IOException e) {
            throw SdkClientException.create("the request to EC2 failed", e);
        }
    }

    private static Node parse(byte[] xml) throws IOException {
        try {
            DocumentBuilderFactory factory = DocumentBuilderFactory.newDefaultInstance();
            factory.setFeature("http://apache.org/xml/features/disallow-doctype-decl", true);
            DocumentBuilder parser = factory.newDocumentBuilder();
            // The default error handler would print to stderr.
            parser.setErrorHandler(new DefaultHandler());
            Node root = parser.parse(new ByteArrayInputStream(xml)).getDocumentElement();
            if (!root.getNodeName().equals("DescribeInstancesResponse")) {
                throw AwsErrors.foreign("not a list of instances");
            }
            return root;
        } catch (ParserConfigurationException | SAXException e) {
            throw AwsErrors.foreign("incomplete or invalid XML");
        }
    }

    /** Returns the elements at a path of names that are separated by slashes. */
    private static Stream<Node> select(Node parent, String path) {
        Stream<Node> nodes = Stream.of(parent);
        for (String name : path.split("/", -1)) {
            nodes = nodes.flatMap(InstanceAddresses::children)
                    .filter(node -> node.getNodeName().equals(name));
        }
        return nodes;
    }

    private static Stream<Node> children(Node parent) {
        NodeList children = parent.getChildNodes();
        return IntStream.range(0, children.getLength()).mapToObj(children::item);
    }

    private static String text(Node parent, String path) {
        return select(parent, path)
                .map(node -> node.getTextContent().strip())
                .findFirst()
                .orElse("");
    }
}
