package io.github.rollcall.elbpresence.targets;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.internal.InstanceAddresses;
import io.github.rollcall.ec2.IdentityOptions;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the addresses that {@code --everywhere} searches for, by the ID of their VPC. One thread at a time may use it.
 *
 * <p>If a metadata proxy denies {@code network/interfaces/macs/} or a path below it, the search warns and covers only the
 * addresses that it knows. If the VPC cannot be read, an address matches in any VPC, and the exit code is 78 if groups in
 * several VPCs have it.
 */
@NullMarked
public final class AddressLookup {
    /** A host without a route to EC2 must not use up the time that a waiting hook provides. */
    private static final Duration UNREACHABLE_PATIENCE = Duration.ofSeconds(90);

    private final Function<String, Optional<Map<String, Set<String>>>> ec2;
    private final Optional<InstanceMetadataClient> ownMetadata;
    private final Timeline timeline;
    private boolean isForHook;
    private boolean hasGivenUp;
    private boolean hasFoundNoAddress;
    private OptionalLong unreachableSince = OptionalLong.empty();

    /**
     * Creates the lookup without making a request.
     *
     * @param ec2 returns an instance's addresses, or nothing if EC2 does not list the instance
     * @param ownMetadata is present if the search is for all addresses of this host
     */
    AddressLookup(
            Function<String, Optional<Map<String, Set<String>>>> ec2,
            Optional<InstanceMetadataClient> ownMetadata,
            Timeline timeline) {
        this.ec2 = ec2;
        this.ownMetadata = ownMetadata;
        this.timeline = timeline;
    }

    /** Returns the lookup for an identity that may be another host's, so that the metadata service is not used. */
    static AddressLookup inEc2(AwsClients aws, Timeline timeline) {
        return new AddressLookup(id -> InstanceAddresses.find(aws, id), Optional.empty(), timeline);
    }

    /** Returns the lookup for a command line. An address that is given is the only one that counts. */
    public static AddressLookup of(AwsClients aws, IdentityOptions identity, Timeline timeline) {
        return identity.isInstanceIdGiven() || identity.isPrivateIpGiven()
                ? inEc2(aws, timeline)
                : new AddressLookup(id -> InstanceAddresses.find(aws, id), Optional.of(identity.metadata()), timeline);
    }

    /** Returns the VPC of the primary network interface. The metadata service knows it only for this host. */
    public static Optional<String> vpc(IdentityOptions identity) {
        return identity.isInstanceIdGiven() ? Optional.empty() : new OwnInterfaces(identity.metadata()).vpc();
    }

    private static boolean hasAddress(InstanceIdentity instance) {
        return instance.privateIp() != null || instance.ipv6() != null;
    }

    /** Sets whether the result decides about a termination hook. */
    public void setForHook(boolean isForHook) {
        this.isForHook = isForHook;
    }

    /** Returns true if the last error is permanent only because EC2 has been unreachable for too long. */
    public boolean hasGivenUp() {
        return hasGivenUp;
    }

    /** Returns true if the search has needed the addresses, and EC2 has listed none. */
    public boolean hasFoundNoAddress() {
        return hasFoundNoAddress;
    }

    /**
     * Returns the addresses in addition to those of the identity.
     *
     * @throws RollcallException if they are unknown
     */
    public Map<String, Set<String>> find(InstanceIdentity instance) {
        if (hasAddress(instance)) {
            return ownMetadata
                    .map(metadata -> new OwnInterfaces(metadata).addresses())
                    .orElse(Map.of());
        }
        Optional<Map<String, Set<String>>> addresses = request(instance.id());
        if (addresses.isEmpty()) {
            String problem = "EC2 has no instance " + instance.id() + " in this region";
            if (isForHook) {
                throw new RollcallException(ExitCode.CONFIG, problem);
            }
            Log.of("elb-presence")
                    .warn(problem
                            + ", so target groups of type ip were not searched; see"
                            + " docs/elb-presence-reference.md#leaving-every-load-balancer");
        }
        hasFoundNoAddress = addresses.orElse(Map.of()).values().stream().allMatch(Set::isEmpty);
        return addresses.orElse(Map.of());
    }

    private Optional<Map<String, Set<String>>> request(String id) {
        long start = unreachableSince.orElseGet(timeline::nanoTime);
        unreachableSince = OptionalLong.empty();
        hasGivenUp = false;
        try {
            return ec2.apply(id);
        } catch (RollcallException e) {
            if (!e.isTransient() || AwsErrors.isThrottling(e)) {
                throw e;
            }
            unreachableSince = OptionalLong.of(start);
            hasGivenUp = isForHook && timeline.since(start).compareTo(UNREACHABLE_PATIENCE) >= 0;
            throw hasGivenUp ? new RollcallException(ExitCode.CONFIG, e.problem()) : e;
        }
    }
}
