package io.github.rollcall.harness.aws;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.LocationType;
import software.amazon.awssdk.services.ec2.model.Subnet;

/** Finds the subnets of the default VPC in which the tests can create an Auto Scaling group. */
@NullMarked
final class DefaultSubnets {
    static final String INSTANCE_TYPE = "t3.micro";

    private DefaultSubnets() {}

    /** Returns the subnets by zone. Some zones do not offer the instance type, and Local Zones have longer names. */
    static List<Subnet> find(ContractRun run) {
        String region = run.clients().region();
        Ec2Client ec2 = run.setUp.ec2();
        Set<String> zones = ec2
                .describeInstanceTypeOfferingsPaginator(r -> r.locationType(LocationType.AVAILABILITY_ZONE)
                        .filters(f -> f.name("instance-type").values(INSTANCE_TYPE)))
                .instanceTypeOfferings()
                .stream()
                .map(offering -> offering.location())
                .filter(zone -> zone.length() == region.length() + 1)
                .collect(Collectors.toSet());
        return ec2.describeSubnets(r -> r.filters(f -> f.name("default-for-az").values("true"))).subnets().stream()
                .filter(subnet -> zones.contains(subnet.availabilityZone()))
                .sorted(Comparator.comparing(Subnet::availabilityZone))
                .toList();
    }
}
