package io.github.rollcall.harness;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ec2.model.DescribeInstancesRequest;
import software.amazon.awssdk.services.ec2.model.Filter;
import software.amazon.awssdk.services.ec2.model.Instance;
import software.amazon.awssdk.services.ec2.model.Reservation;

class AwsProxyTest {
    /** etcd-aws-cluster removes an unstarted member if EC2 has no instance with its address. */
    @Test
    void anInstanceIsFoundByTheAddressOfItsInterface() {
        Instance wanted = Moto.shared().instance();
        Instance other = Moto.shared().instance();
        DescribeInstancesRequest request = DescribeInstancesRequest.builder()
                .filters(Filter.builder()
                        .name("network-interface.addresses.private-ip-address")
                        .values(wanted.privateIpAddress())
                        .build())
                .build();

        try (AwsProxy proxy = AwsProxy.before(Moto.shared())) {
            assertThat(Moto.at(proxy.url()).ec2.describeInstances(request).reservations())
                    .flatExtracting(Reservation::instances)
                    .extracting(Instance::instanceId)
                    .contains(wanted.instanceId())
                    .doesNotContain(other.instanceId());
        }
    }
}
