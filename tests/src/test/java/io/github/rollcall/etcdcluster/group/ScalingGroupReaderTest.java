package io.github.rollcall.etcdcluster.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.aws.internal.Ec2Instance;
import io.github.rollcall.aws.internal.Ec2Reader;
import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcdcluster.ClusterScene;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.autoscaling.AutoScalingClient;
import software.amazon.awssdk.services.autoscaling.model.DescribeAutoScalingGroupsRequest;
import software.amazon.awssdk.services.autoscaling.model.DescribeAutoScalingGroupsResponse;
import software.amazon.awssdk.services.autoscaling.model.DescribeAutoScalingInstancesRequest;
import software.amazon.awssdk.services.autoscaling.model.DescribeAutoScalingInstancesResponse;
import software.amazon.awssdk.services.ec2.model.Filter;

/** What EC2 tells of members that are no instance of the group. */
public class ScalingGroupReaderTest {
    /** What the SDK wants of every client. */
    private abstract static class Client {
        public String serviceName() {
            return "test";
        }

        public void close() {}
    }

    /** A group of one. */
    public static final class Scaling extends Client implements AutoScalingClient {
        @Override
        public DescribeAutoScalingGroupsResponse describeAutoScalingGroups(DescribeAutoScalingGroupsRequest request) {
            return DescribeAutoScalingGroupsResponse.builder()
                    .autoScalingGroups(g -> g.desiredCapacity(1)
                            .instances(i -> i.instanceId(ClusterScene.A).lifecycleState("InService")))
                    .build();
        }
    }

    /** By id it tells of the group's instance, by address of another VPC's. */
    public static final class Ec2 implements Ec2Reader {
        @Override
        public List<Ec2Instance> all() {
            throw new UnsupportedOperationException();
        }

        private final UnaryOperator<String> address;

        public Ec2(UnaryOperator<String> address) {
            this.address = address;
        }

        @Override
        public InstanceType instanceType(String name) {
            assertThat(name).isEqualTo("t3.medium");
            return new InstanceType(2, 4096);
        }

        @Override
        public List<Ec2Instance> instances(Filter filter, Filter... further) {
            String id = filter.name().equals("instance-id") ? ClusterScene.A : ClusterScene.D;
            Optional<String> vpc = Optional.of("vpc-of-" + id);
            return List.of(new Ec2Instance(
                    id,
                    Ec2Instance.State.RUNNING,
                    vpc,
                    Optional.empty(),
                    List.of(new Ec2Instance.Address(address.apply(id), vpc)),
                    List.of(),
                    Map.of()));
        }
    }

    /** The group has one instance with 2 vCPUs and 4096 MiB. */
    @ParameterizedTest
    @CsvSource({
        "vcpu,       ,     2, true",
        "vcpu,       ,     1, true",
        "vcpu,       ,     3, false",
        "vcpu,       4,    4, true",
        "memory-mib, ,  4000, true",
        "memory-mib, ,  8192, false",
        "units,      ,     2, false"
    })
    void capacityIsCountedInTheUnitOfTheGroup(String unit, String reportedWeight, int desired, boolean isComplete) {
        class WeightedScaling extends Client implements AutoScalingClient {
            @Override
            public DescribeAutoScalingGroupsResponse describeAutoScalingGroups(
                    DescribeAutoScalingGroupsRequest request) {
                return DescribeAutoScalingGroupsResponse.builder()
                        .autoScalingGroups(g -> g.desiredCapacity(desired)
                                .desiredCapacityType(unit)
                                .instances(i -> i.instanceId(ClusterScene.A)
                                        .instanceType("t3.medium")
                                        .weightedCapacity(reportedWeight)
                                        .lifecycleState("InService")))
                        .build();
            }
        }

        ScalingGroup group = new ScalingGroupReader(
                        WeightedScaling::new, () -> new Ec2(ClusterScene::address), "etcd", null, () -> 0)
                .read();

        assertThat(group.whyIncomplete() == null).isEqualTo(isComplete);
    }

    /** The instance starts in the group blue, and is then detached. */
    @ParameterizedTest(name = "--asg {0}, moved to {1}, blue is deleted: {2}")
    @CsvSource({", green, false, green", ", green, true, green", ", , false, blue", "blue, green, false, blue"})
    void anInstanceIsFollowedToItsNewGroup(String option, String destination, boolean isDeleted, String expected) {
        class Moving extends Client implements AutoScalingClient {
            String own = "blue";
            int lookups;

            @Override
            public DescribeAutoScalingInstancesResponse describeAutoScalingInstances(
                    DescribeAutoScalingInstancesRequest request) {
                lookups++;
                DescribeAutoScalingInstancesResponse.Builder response = DescribeAutoScalingInstancesResponse.builder();
                return own == null
                        ? response.autoScalingInstances(List.of()).build()
                        : response.autoScalingInstances(i -> i.instanceId(ClusterScene.A)
                                        .autoScalingGroupName(own)
                                        .lifecycleState("InService"))
                                .build();
            }

            @Override
            public DescribeAutoScalingGroupsResponse describeAutoScalingGroups(
                    DescribeAutoScalingGroupsRequest request) {
                if (request.autoScalingGroupNames().get(0).equals(own)) {
                    return new Scaling().describeAutoScalingGroups(request);
                }
                DescribeAutoScalingGroupsResponse.Builder response = DescribeAutoScalingGroupsResponse.builder();
                return isDeleted
                        ? response.autoScalingGroups(List.of()).build()
                        : response.autoScalingGroups(g -> g.desiredCapacity(0)).build();
            }
        }
        Moving scaling = new Moving();
        ScalingGroupReader reader = new ScalingGroupReader(
                () -> scaling, () -> new Ec2(ClusterScene::address), option, ClusterScene.A, () -> 0);
        reader.read();
        reader.refresh();
        assertThat(reader.read().name()).isEqualTo("blue");
        assertThat(scaling.lookups).isEqualTo(option == null ? 1 : 0);

        scaling.own = destination;
        reader.refresh();

        assertThat(reader.read().name()).isEqualTo(expected);
    }

    @Test
    void inAnotherVpcAnAddressIsAnothers() {
        EtcdMember dead = ClusterScene.unstarted(4, ClusterScene.D);
        ScalingGroupReader reader =
                new ScalingGroupReader(Scaling::new, () -> new Ec2(ClusterScene::address), "etcd", null, () -> 0);

        ScalingGroup read = reader.withMembersElsewhere(reader.read(), List.of(dead), ClusterScene.URLS);

        assertThat(read.isGone(dead, ClusterScene.URLS)).isTrue();
    }
}
