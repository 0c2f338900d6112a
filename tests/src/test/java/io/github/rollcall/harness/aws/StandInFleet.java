package io.github.rollcall.harness.aws;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.tool.internal.Timeline;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.core.SdkRequest;
import software.amazon.awssdk.core.SdkResponse;
import software.amazon.awssdk.services.autoscaling.AutoScalingClient;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.CreateTagsRequest;
import software.amazon.awssdk.services.ec2.model.CreateTagsResponse;
import software.amazon.awssdk.services.ec2.model.DeleteTagsRequest;
import software.amazon.awssdk.services.ec2.model.DeleteTagsResponse;
import software.amazon.awssdk.services.ec2.model.DescribeInstancesRequest;
import software.amazon.awssdk.services.ec2.model.DescribeInstancesResponse;
import software.amazon.awssdk.services.ec2.model.ModifyInstanceAttributeRequest;
import software.amazon.awssdk.services.ec2.model.ModifyInstanceAttributeResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;

/** The fleet of {@code tests/aws-fleet.yaml} in {@link StrictAws}, with the real elb-presence on a simulated clock. */
@NullMarked
final class StandInFleet implements FleetAccess, AutoCloseable {
    static final List<String> IDS = List.of("i-0a", "i-0b", "i-0c", "i-0d");

    final Simulation simulation = new Simulation(1);
    final Timeline timeline = simulation.host();
    final StrictAws aws = new StrictAws(simulation).lag(Duration.ofSeconds(4));
    final Balancer targets = aws.targetGroup("fleet").with(IDS.toArray(String[]::new));
    final ScalingGroup group = aws.group("fleet").attach(targets).elbHealthChecks(Duration.ofSeconds(10));

    /** The load balancer applies each change this much later. */
    Duration routingLag = Duration.ofSeconds(2);

    Instant deadline = timeline.instant().plus(FleetStack.LIFETIME);
    UnaryOperator<Reply> network = reply -> reply;

    private final AutoScalingClient scaling = aws.client(AutoScalingClient.class);
    private final ElasticLoadBalancingV2Client elb = aws.client(ElasticLoadBalancingV2Client.class);
    private int requests;

    StandInFleet() {
        IDS.forEach(group::instance);
    }

    @Override
    public FleetStack.Outputs stack() {
        return new FleetStack.Outputs(URI.create("http://127.0.0.1:9"), group.name, targets.arn(), "sg-0", deadline);
    }

    @Override
    public ElasticLoadBalancingV2Client elb() {
        return elb;
    }

    @Override
    public AutoScalingClient scaling() {
        return scaling;
    }

    @Override
    public Ec2Client ec2() {
        return new Ec2Client() {
            @Override
            public CreateTagsResponse createTags(CreateTagsRequest request) {
                return (CreateTagsResponse) callEc2(request);
            }

            @Override
            public DeleteTagsResponse deleteTags(DeleteTagsRequest request) {
                return (DeleteTagsResponse) callEc2(request);
            }

            @Override
            public DescribeInstancesResponse describeInstances(DescribeInstancesRequest request) {
                return (DescribeInstancesResponse) callEc2(request);
            }

            @Override
            public ModifyInstanceAttributeResponse modifyInstanceAttribute(ModifyInstanceAttributeRequest request) {
                if (request.groups().equals(List.of(stack().closedSecurityGroup()))) {
                    simulation.after(Duration.ofMinutes(1), () -> targets.failHealthChecks(request.instanceId()));
                }
                return ModifyInstanceAttributeResponse.builder().build();
            }

            @Override
            public String serviceName() {
                return SERVICE_NAME;
            }

            @Override
            public void close() {}
        };
    }

    private SdkResponse callEc2(SdkRequest request) {
        return aws.handle(aws.ec2(), "test", request);
    }

    @Override
    public Reply request() {
        long time = aws.now() - routingLag.toNanos();
        List<String> healthy = IDS.stream()
                .filter(id -> targets.stateAt(new Member(id, null), time) == Balancer.State.HEALTHY)
                .toList();
        return network.apply(
                healthy.isEmpty() ? new Rejected(503) : new Served(healthy.get(requests++ % healthy.size())));
    }

    @Override
    public Daemon startDaemon(String instance, String option) {
        try (InProcess.Recording recording = new InProcess.Recording()) {
            String arguments = "--remote --target-group " + targets.arn() + " " + option;
            return new Simulated(
                    new SimulatedPresence(simulation, aws, arguments).daemon(aws.scaling.instances.get(instance)),
                    recording);
        }
    }

    private record Simulated(SimulatedPresence.Run tool, InProcess.Recording recording) implements Daemon {
        @Override
        public void signal() {
            tool.signal();
        }

        @Override
        public void stop() {
            tool.stop();
        }

        @Override
        public Optional<Integer> exitCode() {
            return Optional.ofNullable(tool.exitCode());
        }

        @Override
        public String log() {
            return recording.err();
        }
    }

    @Override
    public void close() {
        simulation.close();
    }
}
