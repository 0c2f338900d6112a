package io.github.rollcall.harness.aws;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.aws.internal.s3.Encryption;
import io.github.rollcall.aws.internal.s3.S3Bucket;
import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.TlsFront;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;
import software.amazon.awssdk.services.s3.S3Client;

/** Tests against moto that {@code tests/run --aws} removes its own resources, and no others. */
class ContractCleanupTest {
    /** A run has a target group, a hosted zone, a launch template, an Auto Scaling group and a bucket. */
    private static final int RESOURCES = 5;

    private final Moto moto = Moto.start();
    private final S3Client s3 = moto.client(S3Client.builder());

    @AfterEach
    void stopMoto() {
        moto.close();
    }

    @Test
    void onlyLeftoversWithTheTagAndOlderThanAnHourAreRemoved() {
        abandonRun(Duration.ofMinutes(61));
        ContractRun young = abandonRun(Duration.ofMinutes(50));
        String old = Instant.EPOCH.toString();
        s3.createBucket(r -> r.bucket("rollcall-test-untagged"));
        createBucket("rollcall-test-other-tag", "owner", old);
        createBucket("rollcall-test-unknown-age", ContractRun.TAG, "yesterday");
        createBucket("other-name", ContractRun.TAG, old);
        moto.elbv2.createTargetGroup(r -> r.name("rollcall-test-group").targetType(TargetTypeEnum.LAMBDA));
        moto.route53.createHostedZone(r -> r.name("rollcall-test-zone.internal").callerReference("1"));
        List<String> expected = new ArrayList<>(Collections.nCopies(RESOURCES, young.name));
        expected.addAll(List.of("rollcall-test-untagged", "rollcall-test-other-tag", "rollcall-test-unknown-age"));
        expected.addAll(List.of("other-name", "rollcall-test-group", "rollcall-test-zone"));

        young.cleaner.removeLeftovers(Instant.now());

        assertThat(resources()).containsExactlyInAnyOrderElementsOf(expected);
    }

    @Test
    void aRunOverTlsRemovesLeftoversAndOnCtrlCItsOwnResources(@TempDir Path folder) throws IOException {
        ContractRun killed = abandonRun(Duration.ofHours(2));
        Path keys = Programs.write(
                folder.resolve("keys"),
                "#!/bin/sh\necho '{\"Version\":1,\"AccessKeyId\":\"AKIAFROMPROFILE\",\"SecretAccessKey\":\"test\"}'\n");
        Path config = Files.writeString(folder.resolve("config"), "[profile tester]\ncredential_process = " + keys);
        ToolRunner java = ToolRunner.command(System.getProperty("java.home") + "/bin/java", "-XX:TieredStopAtLevel=1")
                .args("-cp", System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")))
                .args(Interrupted.class.getName())
                .env("AWS_ACCESS_KEY_ID", null)
                .env("AWS_SECRET_ACCESS_KEY", null)
                .env("AWS_CONFIG_FILE", config.toString())
                .env("AWS_PROFILE", "tester");

        try (TlsFront front = TlsFront.before(moto.url());
                ToolRunner.Run run = front.serving(java).startWithOpenInput()) {
            run.says("created everything");
            assertThat(resources()).hasSize(RESOURCES).doesNotContain(killed.name);

            assertThat(run.signal("INT").exit()).as("%s", run).isEqualTo(130);

            assertThat(resources()).as("%s", run).isEmpty();
        }
    }

    @Test
    void theGroupIsInAZoneThatOffersItsInstanceType() {
        try (AwsProxy ec2 = AwsProxy.before(moto);
                ContractRun run = ContractRun.inStandIn(moto.url(), ec2.url())) {
            ec2.answer("DescribeInstanceTypeOfferings", AwsProxy.ALWAYS, """
                    <DescribeInstanceTypeOfferingsResponse><instanceTypeOfferingSet>
                    <item><location>us-east-1c</location></item>
                    </instanceTypeOfferingSet></DescribeInstanceTypeOfferingsResponse>""");

            new ContractAccount(run).createAll();

            assertThat(moto.scaling.describeAutoScalingGroups().autoScalingGroups())
                    .singleElement()
                    .satisfies(group -> assertThat(group.availabilityZones()).containsExactly("us-east-1c"));
        }
    }

    /** Creates the resources of a run, and waits for a signal. */
    static final class Interrupted {
        public static void main(String[] args) throws IOException {
            createEverything(ContractRun.inCallersAccount());
            System.err.println("created everything");
            System.exit(System.in.read());
        }
    }

    /** Leaves the resources of a run, as a kill does. */
    private ContractRun abandonRun(Duration age) {
        ContractRun run = new ContractRun(
                ContractRun.variablesFor(moto.url(), moto.url()), Instant.now().minus(age), line -> {});
        createEverything(run);
        return run;
    }

    private static void createEverything(ContractRun run) {
        new ContractAccount(run).createAll();
        new S3Bucket(run.clients(), run.createBucket(), new Encryption.BucketDefault()).write("key", "text");
    }

    private void createBucket(String name, String tagKey, String tagValue) {
        s3.createBucket(r -> r.bucket(name));
        s3.putBucketTagging(r -> r.bucket(name)
                .tagging(tags -> tags.tagSet(tag -> tag.key(tagKey).value(tagValue))));
    }

    private List<String> resources() {
        List<String> names = new ArrayList<>();
        moto.elbv2.describeTargetGroups().targetGroups().forEach(group -> names.add(group.targetGroupName()));
        moto.route53
                .listHostedZones()
                .hostedZones()
                .forEach(zone -> names.add(zone.name().replace(".internal.", "")));
        moto.ec2.describeLaunchTemplates().launchTemplates().forEach(one -> names.add(one.launchTemplateName()));
        moto.scaling
                .describeAutoScalingGroups()
                .autoScalingGroups()
                .forEach(one -> names.add(one.autoScalingGroupName()));
        s3.listBuckets().buckets().forEach(bucket -> names.add(bucket.name()));
        return names;
    }
}
