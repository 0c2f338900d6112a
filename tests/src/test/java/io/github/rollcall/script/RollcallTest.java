package io.github.rollcall.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.tool.RollcallException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ec2.model.Instance;
import software.amazon.awssdk.services.ec2.model.NetworkInterface;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;
import software.amazon.awssdk.services.s3.S3Client;

class RollcallTest {
    /** Nothing listens on the discard port. */
    private static final Map<String, String> NOWHERE = Map.of(
            "AWS_REGION", Moto.REGION,
            "AWS_ACCESS_KEY_ID", "AKIAROLLCALLTEST",
            "AWS_SECRET_ACCESS_KEY", "test",
            "AWS_ENDPOINT_URL", "http://127.0.0.1:9",
            "AWS_EC2_METADATA_SERVICE_ENDPOINT", "http://127.0.0.1:9",
            "ETCDCTL_ENDPOINTS", "http://127.0.0.1:9");

    private final Rollcall rc = Rollcall.open(NOWHERE, "--aws-retries=0");

    private static void assertFails(int exit, String words, ThrowingCallable call) {
        RollcallException failure = catchThrowableOfType(RollcallException.class, call);
        assertThat(failure).hasMessageContaining(words).hasMessageNotContaining("hunter2");
        assertThat(failure.exit()).isEqualTo(exit);
    }

    @Test
    void badInputIsNamedBeforeAnyRequest() {
        assertFails(64, "unknown option --password", () -> Rollcall.open(NOWHERE, "--password=hunter2"));
        assertFails(64, "not an option", () -> Rollcall.open(NOWHERE, "hunter2"));
        assertFails(64, "--aws-timeout", () -> Rollcall.open(NOWHERE, "--aws-timeout", "soon"));
        assertFails(64, "--config-path", () -> Rollcall.open(NOWHERE, "--config-path", "relative"));
        assertFails(64, "expected elb/NAME or tg/NAME", () -> rc.members("web"));
        assertFails(64, "expected an instance ID or an IP address", () -> rc.registrations("web-1"));
        assertFails(64, "is malformed", () -> rc.putKey("elb/web/i-1"));
        assertFails(64, "the command is empty", rc::run);
    }

    @Test
    void anUnreachableServiceIsNeverAnEmptyList() {
        assertFails(69, "127.0.0.1:9", () -> rc.unhealthy("tg/api"));
        assertFails(69, "127.0.0.1:9", () -> rc.backups("s3://backups/etcd"));
        assertFails(69, "127.0.0.1:9", rc::keys);
        assertFails(69, "127.0.0.1:9", rc::awaitNotice);
    }

    /** After Ctrl-C in the shell, a later notice must not run the rest of the abandoned line. */
    @Test
    void anInterruptEndsTheWaitForANotice() {
        try (MetadataServer metadata = MetadataServer.of("i-0123456789abcdef0", "10.0.0.1")) {
            FutureTask<Notice> wait = new FutureTask<>(Rollcall.open(
                    Map.of("AWS_EC2_METADATA_SERVICE_ENDPOINT", metadata.url().toString()))::awaitNotice);
            Thread thread = new Thread(wait);
            thread.setDaemon(true);
            thread.start();
            await().until(() -> metadata.requests(MetadataServer.SPOT) >= 2);

            thread.interrupt();

            assertThat(wait)
                    .failsWithin(Duration.ofMinutes(2))
                    .withThrowableThat()
                    .withMessageContaining("interrupted");
        }
    }

    @Test
    void aCommandsExitCodeIsThrown() {
        assertFails(3, "sh exited with 3", () -> rc.run("sh", "-c", "exit 3"));
        assertFails(127, "no-such-command", () -> rc.run("no-such-command"));
    }

    @Test
    void anInstanceIsAlsoFoundByItsAddressAfterOneFailureOfEc2() {
        try (Moto moto = Moto.start();
                AwsProxy aws = AwsProxy.before(moto).unavailable("DescribeInstances", 1)) {
            Instance instance = moto.instance();
            String byAddress = moto.targetGroup(TargetTypeEnum.IP);
            String byId = moto.targetGroup(TargetTypeEnum.INSTANCE);
            Map.of(byAddress, instance.privateIpAddress(), byId, instance.instanceId())
                    .forEach((group, id) -> moto.elbv2.registerTargets(
                            request -> request.targetGroupArn(moto.arn(group)).targets(target -> target.id(id))));

            List<Registration> found = Rollcall.open(NOWHERE, "--endpoint-url=" + aws.url(), "--aws-timeout=60s")
                    .registrations(instance.instanceId());

            assertThat(found).extracting(Registration::balancer).containsOnly("tg/" + byAddress, "tg/" + byId);
        }
    }

    @Test
    void anInstanceIsAlsoFoundByTheAddressOfASecondInterface() {
        try (Moto moto = Moto.start()) {
            Instance instance = moto.instance();
            NetworkInterface card = moto.ec2
                    .createNetworkInterface(request -> request.subnetId(instance.subnetId()))
                    .networkInterface();
            moto.ec2.attachNetworkInterface(request -> request.instanceId(instance.instanceId())
                    .networkInterfaceId(card.networkInterfaceId())
                    .deviceIndex(1));
            String group = moto.targetGroup(TargetTypeEnum.IP);
            moto.elbv2.registerTargets(request ->
                    request.targetGroupArn(moto.arn(group)).targets(target -> target.id(card.privateIpAddress())));

            List<Registration> found = Rollcall.open(NOWHERE, "--endpoint-url=" + moto.url(), "--aws-timeout=60s")
                    .registrations(instance.instanceId());

            assertThat(found).extracting(Registration::id).containsExactly(card.privateIpAddress());
        }
    }

    @Test
    void everyMethodAcceptsTheSameNamesForATargetGroup() {
        try (StrictAws aws = StrictAws.inRealTime()) {
            Balancer api = aws.targetGroup("api").with("i-1");
            Rollcall here = Rollcall.open(NOWHERE, "--endpoint-url=" + aws.url(), "--aws-timeout=60s");
            for (String name :
                    List.of("tg/api", "alb/api", "NLB/api:8080", "alb/us-east-1/api", "tg/" + api.arn(), api.arn())) {
                assertThat(here.members(name)).extracting(Registration::member).containsExactly("i-1:8080");
                assertThat(here.master(name).id()).as(name).contains("i-1");
            }
            assertFails(64, "--region", () -> here.members("alb/eu-west-1/api"));
        }
    }

    @Test
    void theRemedyForAnOddPrefixWorksInAScript() {
        try (Moto moto = Moto.start();
                S3Client s3 = moto.client(S3Client.builder())) {
            s3.createBucket(request -> request.bucket("odd"));
            String url = "s3://odd/$NAME";
            String[] options = {
                "--endpoint-url=" + moto.url(), "--aws-timeout=60s", "--store=" + url, "--literal-prefix"
            };
            Rollcall strict = Rollcall.open(NOWHERE, Arrays.copyOf(options, 3));
            Rollcall literal = Rollcall.open(NOWHERE, options);

            assertFails(64, "--literal-prefix", () -> strict.backups(url));
            assertFails(64, "--literal-prefix", strict::failedJobs);
            assertThat(literal.backups(url)).isEmpty();
            assertThat(literal.failedJobs()).isEmpty();
        }
    }

    @Test
    void anEmptyStoreIsReported() {
        try (EtcdServer etcd = EtcdServer.start();
                Rollcall here = Rollcall.open(NOWHERE, "--endpoints=" + etcd.url())) {
            assertThat(InProcess.logOf(() -> assertThat(here.failedJobs()).isEmpty()))
                    .contains("warning: no job is recorded in etcd");
        }
    }

    /** The exception is {@code client}, whose purpose is to take the SDK's builder. */
    @Test
    void noSignatureHasATypeOfAnotherLibraryOrAnInternalOne() {
        assertThat(Arrays.stream(Rollcall.class.getDeclaredMethods())
                        .filter(method -> Modifier.isPublic(method.getModifiers()))
                        .filter(method -> !method.getName().equals("client"))
                        .map(Method::toGenericString))
                .isNotEmpty()
                .noneMatch(signature -> signature.matches(".*(software\\.amazon|picocli|io\\.etcd|\\.internal\\.).*"));
    }
}
