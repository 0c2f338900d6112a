package io.github.rollcall.elbpresence;

import io.github.rollcall.harness.CheckAgreement;
import io.github.rollcall.harness.IamPolicy;
import io.github.rollcall.harness.IamProxy;
import io.github.rollcall.harness.IamProxy.Response;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.StrictAws;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Compares {@code elb-presence --check} with the daemon and its stop. */
class ElbPresenceAgreementTest {
    private static final String ID = "i-0123456789abcdef0";
    private static final String ELB = "elasticloadbalancing:";
    private static final IamPolicy POLICY = IamPolicy.of("elb-presence", "lifecycle-hooks");

    @TestFactory
    Stream<DynamicTest> theCheckAgreesWithTheRun() {
        CheckAgreement<Host> agreement = new CheckAgreement<>(Host::new);
        for (String action :
                List.of("RegisterTargets", "DeregisterTargets", "DescribeTargetHealth", "DescribeTargetGroups")) {
            agreement.fault("policy", "no " + action, action, host -> host.iam.enforce(POLICY.without(ELB + action)));
        }
        return agreement
                .harmless("policy", "no ec2:Describe*", host -> host.iam.enforce(POLICY.withoutService("ec2")))
                .harmless(
                        "policy",
                        "no DescribeLoadBalancers",
                        host -> host.iam.enforce(POLICY.without(ELB + "DescribeLoadBalancers")))
                .fault(
                        "policy",
                        "another resource",
                        "RegisterTargets",
                        host -> host.iam.enforce(POLICY.with("TARGET_GROUP", "other")))
                .harmless(
                        "STS",
                        "STS is down",
                        host -> host.iam.answer(
                                "sts:GetCallerIdentity", any -> Response.error(503, "Unavailable", "down")))
                .fault("region", "another region", "us-east-1", Host::useOtherRegion)
                .fault("names", "a mistyped name", "aip", host -> host.group = "aip")
                .harmless("names", "a port", host -> host.group = "api:9090")
                .harmless("state", "other members", host -> host.api.with("i-1"))
                .exception(
                        "hook",
                        "a missing hook",
                        "the daemon runs, but a termination does not wait for it",
                        host -> host.options.add("--termination-hook=gone"))
                .harmless("hook", "a hook", host -> host.options.add("--termination-hook=drain"))
                .harmless("notices", "notices", host -> host.options.add("--leave-on=spot,scale-in"))
                .exception(
                        "state",
                        "no listener",
                        "the instance is registered, but gets no traffic",
                        host -> host.api.withoutListener())
                .cases()
                .map(one -> DynamicTest.dynamicTest(one.name(), one.verify()::run));
    }

    private static final class Host implements CheckAgreement.SetUp {
        final StrictAws aws = StrictAws.inRealTime().withoutLimits().notRunning("i-00000000000000000");
        final Balancer api = aws.targetGroup("api").deregistrationDelay(Duration.ZERO);
        final MetadataServer metadata = MetadataServer.of(ID, "10.0.0.5");
        final IamProxy iam = IamProxy.before(aws.url()).enforce(POLICY);
        final List<String> options = new ArrayList<>();
        String group = "api";

        Host() {
            aws.group("fleet")
                    .terminationHook("drain", Duration.ofHours(1))
                    .instance(ID)
                    .on(metadata)
                    .launch();
        }

        /** The other region has a target group of the same name, which refuses this instance. */
        void useOtherRegion() {
            options.add("--region=eu-west-1");
            aws.notRunning(ID);
        }

        @Override
        public InProcess command(String... more) {
            return InProcess.script("ElbPresence")
                    .aws(iam.url())
                    .on(metadata)
                    .args("--target-group", group, "--aws-timeout=20s", "--aws-retries=0")
                    .args(options.toArray(String[]::new))
                    .args(more);
        }

        @Override
        public Optional<String> failureOfRun() {
            return CheckAgreement.failureOfDaemon(
                            command(), () -> api.registered().toString().contains(ID))
                    .or(() -> CheckAgreement.failureOf(command("--status"))
                            .filter(log -> log.contains("refused by AWS")));
        }

        @Override
        public Object state() {
            return api.registered();
        }

        @Override
        public void close() {
            iam.close();
            aws.close();
            metadata.close();
        }
    }
}
