package io.github.rollcall.loadbalancer;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.internal.SingleAttempt;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.loadbalancer.internal.UnsuitableGroup;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.IpAddress;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetDescription;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroup;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroupIpAddressTypeEnum;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetHealthDescription;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;

/** A target group of an application or network load balancer; its members are instances or addresses. Thread-safe. */
public final class TargetGroupClient implements LoadBalancer {
    /** The zone of an address outside the VPC, which goes with it in every call; others have none there. */
    private static final String EVERYWHERE = "all";

    private final ElasticLoadBalancingV2Client client;
    private final String arn;
    private final boolean ofAddresses;
    private final boolean ofIpv6;
    private final Integer port;
    private final Integer ownPort;
    private final String protocol;
    private final Optional<String> vpc;
    /** Holds the zone that AWS last listed for each address and port. An empty string stands for no zone. */
    private final Map<Member, String> zones = new ConcurrentHashMap<>();

    private TargetGroupClient(ElasticLoadBalancingV2Client client, TargetGroup group, Integer port) {
        this.client = client;
        arn = group.targetGroupArn();
        ofAddresses = group.targetType() == TargetTypeEnum.IP;
        ofIpv6 = group.ipAddressType() == TargetGroupIpAddressTypeEnum.IPV6;
        this.port = port;
        ownPort = group.port();
        protocol = group.protocolAsString();
        vpc = Optional.ofNullable(group.vpcId());
    }

    /** How an operator names a target group, {@code NAME|ARN[:PORT]}. @param port of the members, or null for the group's own */
    public record Ref(String nameOrArn, Integer port) {
        private static final Pattern FORM = Pattern.compile(
                "(arn:[^:]+:elasticloadbalancing:[^:]*:[^:]*:targetgroup/[^:]+|[^:/\\s]+)(?::(\\d{1,5}))?");

        /** @throws RollcallException usage, with a sentence that says what was expected */
        public static Ref parse(String text) {
            Matcher m = FORM.matcher(text);
            Integer port = m.matches() && m.group(2) != null ? Integer.valueOf(m.group(2)) : null;
            if (!m.matches() || port != null && (port < 1 || port > 65_535)) {
                throw new RollcallException(
                        ExitCode.USAGE,
                        "'" + text + "' is not a target group: expected NAME, NAME:PORT, ARN or ARN:PORT with a port"
                                + " from 1 to 65535");
            }
            return new Ref(m.group(1), port);
        }

        /** The group's name and port, without the rest of the ARN. */
        @Override
        public String toString() {
            String name = isArn() ? nameOrArn.replaceFirst("^[^/]*/([^/]+).*", "$1") : nameOrArn;
            return port == null ? name : name + ":" + port;
        }

        boolean isArn() {
            return nameOrArn.startsWith("arn:");
        }

        /** The region that an ARN names; null for a name. */
        public String region() {
            return isArn() ? nameOrArn.split(":")[3] : null;
        }
    }

    /** Looks a target group up, in its ARN's region if it has one. @throws RollcallException as {@link #of}, or without one */
    public static TargetGroupClient find(AwsClients aws, Ref ref) {
        ElasticLoadBalancingV2Client client = client(aws, ref);
        return of(client, describe(client, ref), ref.port());
    }

    private static ElasticLoadBalancingV2Client client(AwsClients aws, Ref ref) {
        String region = ref.isArn() ? ref.region() : aws.region();
        return aws.client(ElasticLoadBalancingV2Client.builder(), region);
    }

    /** One that AWS has described. @throws RollcallException configuration when its targets are functions or load balancers */
    public static TargetGroupClient of(ElasticLoadBalancingV2Client client, TargetGroup group, Integer port) {
        TargetTypeEnum type = group.targetType();
        if (type != TargetTypeEnum.INSTANCE && type != TargetTypeEnum.IP) {
            throw new RollcallException(
                    ExitCode.CONFIG,
                    "the target type is " + group.targetTypeAsString() + ", not instance or ip",
                    new UnsuitableGroup());
        }
        return new TargetGroupClient(client, group, port);
    }

    /**
     * What is known about every member of a group, of any type, or with a port about those on that port: one call for a group
     * that is named by its ARN, two for any other. @throws RollcallException configuration when there is no such group
     */
    public static List<MemberHealth> health(AwsClients aws, Ref ref) {
        return healthRequest(aws, ref).get();
    }

    /** Looks a group's name up now, and returns the remaining call of {@link #health(AwsClients, Ref)}, which can be repeated. */
    public static Supplier<List<MemberHealth>> healthRequest(AwsClients aws, Ref ref) {
        ElasticLoadBalancingV2Client client = client(aws, ref);
        TargetGroup group = ref.isArn()
                ? TargetGroup.builder().targetGroupArn(ref.nameOrArn()).build()
                : describe(client, ref);
        return new TargetGroupClient(client, group, ref.port())::health;
    }

    private static TargetGroup describe(ElasticLoadBalancingV2Client client, Ref ref) {
        var groups = AwsErrors.translate(() -> client.describeTargetGroups(r -> {
                    SingleAttempt.ifRequested(r);
                    if (ref.isArn()) {
                        r.targetGroupArns(ref.nameOrArn());
                    } else {
                        r.names(ref.nameOrArn());
                    }
                }))
                .targetGroups();
        if (groups.isEmpty()) {
            throw new RollcallException(ExitCode.CONFIG, "not found: no target group " + ref.nameOrArn());
        }
        if (groups.get(0).targetGroupArn() == null || groups.get(0).targetType() == null) {
            throw AwsErrors.foreign("a target group without its ARN or type");
        }
        return groups.get(0);
    }

    /** Returns the ARN of the target group. */
    public String arn() {
        return arn;
    }

    /** Returns the VPC in which the group's addresses are valid, if the group was described. It makes no request. */
    public Optional<String> vpc() {
        return vpc;
    }

    /** Returns the addresses that this client has seen in the zone {@code all}, on any port. It makes no request. */
    public Set<String> addressesOutsideVpc() {
        return zones.keySet().stream().filter(this::isOutside).map(Member::id).collect(Collectors.toSet());
    }

    /** Returns the port that was given with the group's name, or else the group's own port. */
    public Integer port() {
        return port == null ? ownPort : port;
    }

    @Override
    public Member member(InstanceIdentity instance) {
        if (!ofAddresses) {
            return new Member(instance.id(), port);
        }
        String address = ofIpv6 ? instance.ipv6() : instance.privateIp();
        if (address == null || ofIpv6 != address.indexOf(':') >= 0) {
            throw RollcallException.withRemedy(
                    ExitCode.CONFIG,
                    "the target group needs an " + (ofIpv6 ? "IPv6" : "IPv4")
                            + " address, and this instance's address is unknown",
                    "specify --private-ip",
                    instance.privateIp() == null && instance.ipv6() == null ? null : new UnsuitableGroup());
        }
        return new Member(address, port);
    }

    @Override
    public MemberHealth health(Member member) {
        try {
            // AWS knows an address outside the VPC by its zone too, which only the list of all targets has.
            return healthIn(describe(ofAddresses ? List.of() : List.of(member)), member);
        } catch (RollcallException f) {
            if (isGone(f)) {
                return healthIn(List.of(), member);
            }
            throw f;
        }
    }

    private MemberHealth healthIn(List<MemberHealth> rows, Member member) {
        return rows.stream()
                .filter(h -> isSame(member, h.member()))
                .findFirst()
                .map(h -> new MemberHealth(member, h.state(), h.word(), h.description(), h.isOutsideVpc()))
                .orElseGet(() -> MemberHealth.of(member, "unused", "Target.NotRegistered", null));
    }

    @Override
    public PortHealth healthOnAllPorts(Member member) {
        List<MemberHealth> rows = describe(List.of());
        List<Integer> otherPorts = rows.stream()
                .filter(MemberHealth::mayBeRegistered)
                .map(MemberHealth::member)
                .filter(row -> row.id().equals(canonical(member.id())) && !isSame(member, row))
                .map(Member::port)
                .sorted()
                .toList();
        return new PortHealth(healthIn(rows, member), otherPorts);
    }

    @Override
    public Optional<Duration> drainTime() {
        return AwsErrors.translate(() -> client.describeTargetGroupAttributes(
                        r -> SingleAttempt.ifRequested(r).targetGroupArn(arn)))
                .attributes()
                .stream()
                .filter(attribute -> "deregistration_delay.timeout_seconds".equals(attribute.key()))
                .map(attribute -> String.valueOf(attribute.value()))
                .filter(seconds -> seconds.matches("\\d{1,9}"))
                .map(seconds -> Duration.ofSeconds(Long.parseLong(seconds)))
                .findFirst();
    }

    private boolean isSame(Member member, Member row) {
        Integer expected = member.port() == null ? ownPort : member.port();
        return canonical(member.id()).equals(row.id())
                && (expected == null || row.port() == null || expected.equals(row.port()));
    }

    /** An address in the one form in which addresses are compared; an instance id as it is. */
    private static String canonical(String id) {
        String address = IpAddress.canonical(id);
        return address == null ? id : address;
    }

    /** Whether it is an address that was last seen in the group as one outside the group's VPC. */
    private boolean isOutside(Member member) {
        return EVERYWHERE.equals(zones.get(zoneKey(member)));
    }

    private Member zoneKey(Member member) {
        return new Member(canonical(member.id()), member.port() == null ? ownPort : member.port());
    }

    /** Returns the zone that AWS lists for an address, or null. AWS accepts no zone for an instance ID. */
    private String listedZone(Member member) {
        String zone = zones.getOrDefault(zoneKey(member), "");
        return ofAddresses && !zone.isEmpty() ? zone : null;
    }

    /** What is known about every member; where a port was asked for, about those on it. */
    @Override
    public List<MemberHealth> health() {
        return healthAndShifts(shifted -> {});
    }

    /** Returns the protocol from the group's description, or null if the group was not described. It makes no request. */
    public String protocol() {
        return protocol;
    }

    /**
     * Reads the health of all members with one request.
     *
     * @param shifted receives each member that gets no traffic because of a zonal shift
     */
    public List<MemberHealth> healthAndShifts(Consumer<Member> shifted) {
        return healthAndShifts(
                rows(List.of()).stream()
                        .filter(row -> port == null || port.equals(row.target().port()))
                        .toList(),
                shifted);
    }

    /** Reads as {@link #healthAndShifts} does, but includes every port even if the group was named with one. */
    public List<MemberHealth> healthAndShiftsOnAllPorts(Consumer<Member> shifted) {
        return healthAndShifts(rows(List.of()), shifted);
    }

    private static List<MemberHealth> healthAndShifts(List<TargetHealthDescription> rows, Consumer<Member> shifted) {
        rows.stream()
                .filter(TargetGroupClient::isShifted)
                .forEach(row -> shifted.accept(health(row).member()));
        return rows.stream().map(TargetGroupClient::health).toList();
    }

    /** With any other override, such as {@code zonal_shift_delegated_to_dns}, AWS does not say whether the target gets traffic. */
    private static boolean isShifted(TargetHealthDescription row) {
        return row.administrativeOverride() != null
                && "zonal_shift_active".equals(row.administrativeOverride().stateAsString());
    }

    private List<MemberHealth> describe(List<Member> members) {
        return rows(members).stream().map(TargetGroupClient::health).toList();
    }

    private List<TargetHealthDescription> rows(List<Member> members) {
        // The SDK sends an empty list as an empty parameter, and omits the parameter only for null.
        List<TargetDescription> filter = members.isEmpty() ? null : targets(members, this::listedZone);
        List<TargetHealthDescription> rows = AwsErrors.translate(() -> client.describeTargetHealth(
                        r -> SingleAttempt.ifRequested(r).targetGroupArn(arn).targets(filter)))
                .targetHealthDescriptions();
        if (rows.stream()
                .anyMatch(row -> row.target() == null || row.target().id() == null || row.targetHealth() == null)) {
            throw AwsErrors.foreign("a target without its health");
        }
        if (ofAddresses) {
            rows.stream()
                    .map(TargetHealthDescription::target)
                    .forEach(target -> zones.put(
                            zoneKey(new Member(target.id(), target.port())),
                            Objects.toString(target.availabilityZone(), "")));
        }
        return rows;
    }

    private static MemberHealth health(TargetHealthDescription d) {
        MemberHealth health = MemberHealth.of(
                new Member(canonical(d.target().id()), d.target().port()),
                d.targetHealth().stateAsString(),
                d.targetHealth().reasonAsString(),
                d.targetHealth().description());
        return EVERYWHERE.equals(d.target().availabilityZone()) ? health.outsideVpc() : health;
    }

    /** AWS takes an address outside the VPC only with its zone, and others only without; which it is only AWS knows. */
    @Override
    public void register(List<Member> members) {
        if (!tryRegister(members, member -> isOutside(member) ? EVERYWHERE : null)) {
            // An address outside the VPC can be limited to one zone.
            Function<Member, String> zone = member -> Objects.requireNonNullElse(listedZone(member), EVERYWHERE);
            register(members, zone);
            // AWS may not list them yet when they are deregistered.
            members.forEach(member -> zones.put(zoneKey(member), zone.apply(member)));
        }
    }

    /** Registers members, or returns false and changes nothing if an address is outside the group's VPC. */
    public boolean registerUnlessOutsideVpc(List<Member> members) {
        return tryRegister(members, _ -> null);
    }

    /** Returns false if AWS demands another zone. */
    private boolean tryRegister(List<Member> members, Function<Member, String> zone) {
        try {
            register(members, zone);
            return true;
        } catch (RollcallException f) {
            // A ValidationError: there is no code of its own.
            if (!ofAddresses || !f.getMessage().contains("Availability Zone")) {
                throw f;
            }
            return false;
        }
    }

    private void register(List<Member> members, Function<Member, String> zone) {
        AwsErrors.translate(() -> client.registerTargets(
                r -> SingleAttempt.ifRequested(r).targetGroupArn(arn).targets(targets(members, zone))));
    }

    /** An address with another zone than it was registered with is another target, and AWS answers as if that were gone. */
    @Override
    public void deregister(List<Member> members) {
        if (ofAddresses && !members.stream().allMatch(member -> zones.containsKey(zoneKey(member)))) {
            try {
                describe(List.of());
            } catch (RollcallException f) {
                // The policy may allow to deregister anyway.
                if (!AwsErrors.isDenied(f)) {
                    throw f;
                }
            }
        }
        try {
            AwsErrors.translate(() -> client.deregisterTargets(
                    r -> SingleAttempt.ifRequested(r).targetGroupArn(arn).targets(targets(members, this::listedZone))));
        } catch (RollcallException f) {
            if (!isGone(f) || members.size() != 1) {
                throw f;
            }
        }
    }

    private static boolean isGone(RollcallException f) {
        return AwsErrors.code(f).equals("InvalidTarget");
    }

    private static List<TargetDescription> targets(List<Member> members, Function<Member, String> zone) {
        return members.stream()
                .map(m -> TargetDescription.builder()
                        .id(m.id())
                        .port(m.port())
                        .availabilityZone(zone.apply(m))
                        .build())
                .toList();
    }
}
