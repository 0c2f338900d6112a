package io.github.rollcall.aws.internal;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.IpAddress;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.HttpReply;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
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

/** Looks up the addresses of an instance with {@code ec2:DescribeInstances}. */
@NullMarked
public final class InstanceAddresses {
    private static final List<String> ADDRESS_PATHS = List.of(
            "privateIpAddress", "privateIpAddressesSet/item/privateIpAddress", "ipv6AddressesSet/item/ipv6Address");

    /** EC2 releases the addresses of an instance in these states. */
    private static final Set<String> TERMINATED = Set.of("shutting-down", "terminated");

    private InstanceAddresses() {}

    /**
     * Returns the private IPv4 and the IPv6 addresses of all network interfaces in canonical form, by the ID of their VPC. The
     * result is empty only for a terminated instance.
     *
     * @throws RollcallException if the request fails, or if EC2 does not know the instance or its addresses
     */
    public static Map<String, Set<String>> byVpc(AwsClients aws, String id) {
        Node instance = select(AwsErrors.translate(() -> describe(aws, id)), "reservationSet/item/instancesSet/item")
                .filter(item -> text(item, "instanceId").equals(id))
                .findFirst()
                .orElseThrow(() ->
                        new RollcallException(ExitCode.CONFIG, "EC2 has no instance " + id + " in " + aws.region()));
        Map<String, Set<String>> addresses = new HashMap<>();
        for (Node owner : Stream.concat(Stream.of(instance), select(instance, "networkInterfaceSet/item"))
                .toList()) {
            String vpc = text(text(owner, "vpcId").isEmpty() ? instance : owner, "vpcId");
            ADDRESS_PATHS.stream()
                    .flatMap(path -> select(owner, path))
                    .map(address -> IpAddress.canonical(address.getTextContent().strip()))
                    .filter(Objects::nonNull)
                    .forEach(address -> addresses
                            .computeIfAbsent(vpc, key -> new HashSet<>())
                            .add(address));
        }
        if (addresses.containsKey("")
                || (addresses.isEmpty() && !TERMINATED.contains(text(instance, "instanceState/name")))) {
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
