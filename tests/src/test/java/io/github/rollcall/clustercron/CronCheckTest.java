package io.github.rollcall.clustercron;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.CheckProof;
import io.github.rollcall.harness.CheckReport;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.IamPolicy;
import io.github.rollcall.harness.IamProxy;
import io.github.rollcall.harness.IamRequest;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.S3Proxy;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;

/** {@code clustercron --check}. */
class CronCheckTest {
    private final Moto moto = Moto.shared();
    private final Workers group = Workers.shared();
    private final S3Proxy s3 = S3Proxy.before(moto);
    private final IamProxy iam = IamProxy.before(s3.url());
    private final String bucket = Moto.name("jobs");

    @TempDir
    Path folder;

    @AfterEach
    void stop() {
        iam.close();
        s3.close();
    }

    private InProcess check(String instance, String options) {
        return Workers.on(instance, iam.url()).args("--check", "--json").args(options.split(" "));
    }

    private InProcess withS3() {
        S3StoreTest.S3.createBucket(request -> request.bucket(bucket));
        return check(group.master(), "--store s3://" + bucket + "/cron --job report --slot 438000h asg self touch")
                .args(folder.resolve("ran").toString());
    }

    private Object objects() {
        return S3StoreTest.S3.listObjectsV2(request -> request.bucket(bucket)).contents();
    }

    @Test
    void everyActionOfTheGroupAndS3PoliciesIsTested() {
        IamPolicy policy = IamPolicy.of("clustercron-asg", "clustercron-s3")
                .with("BUCKET", bucket)
                .with("PREFIX", "cron");
        InProcess check = withS3();

        new CheckProof(iam, policy, this::objects).verify(check);

        assertThat(iam.requests())
                .filteredOn(IamRequest::isWrite)
                .isNotEmpty()
                .allMatch(request -> request.resource().contains("/check-"));
        assertThat(folder.resolve("ran")).doesNotExist();

        // The slot is still free, and the policy is enough for a real run.
        InProcess.Run run = Workers.on(group.master(), iam.url())
                .args("-v", "--store", "s3://" + bucket + "/cron", "--job=report", "--slot=438000h", "--keep-output")
                .args("asg", "self", "echo", "sent")
                .run();
        assertThat(run.exit()).isZero();
        assertThat(run.err()).doesNotContain("warning");
    }

    @Test
    void everyActionOfTheLoadBalancerPolicyIsTested() {
        String id = moto.instance().instanceId();
        String web = moto.classic();
        String api = moto.targetGroup(TargetTypeEnum.INSTANCE);
        moto.elb.registerInstancesWithLoadBalancer(r -> r.loadBalancerName(web).instances(i -> i.instanceId(id)));
        moto.elbv2.registerTargets(r -> r.targetGroupArn(moto.arn(api)).targets(t -> t.id(id)));

        new CheckProof(iam, IamPolicy.of("clustercron"), () -> List.of(moto.members(web), moto.targets(api)))
                .verify(check(id, "elb " + web), check(id, "alb " + api));

        assertThat(iam.requests()).noneMatch(IamRequest::isWrite);
    }

    @Test
    void aLifecycleRuleIsAWarningOfTheCheckAndCausesNoMail() {
        InProcess check = withS3();
        assertThat(check.run().out()).contains("S3 conditional writes").doesNotContain("S3 expiration");
        s3.expire(".*/cron/.*", "daily");

        CheckReport report = CheckReport.of(check.run());
        InProcess.Run job = Workers.on(group.master(), iam.url())
                .args("--store", "s3://" + bucket + "/cron", "--job=report", "--slot=438000h", "asg", "self", "true")
                .run();

        assertThat(report.exit()).isZero();
        assertThat(report.row("S3 expiration").result()).isEqualTo("warning");
        assertThat(report.row("S3 expiration").detail()).contains("'daily'", "paused job");
        assertThat(job.exit()).isZero();
        assertThat(job.out() + job.err()).isEmpty();
    }

    @Test
    void aGroupWithoutGraceIsAWarningOfTheCheckAndCausesNoMail() {
        S3StoreTest.S3.createBucket(request -> request.bucket(bucket));
        String slots = "--store=s3://" + bucket + "/cron --job=report --slot=1h ";

        for (String line : List.of("asg self true", "asg self", slots + "--grace=none asg " + group.name() + " true")) {
            CheckReport report = CheckReport.of(check(group.master(), line).run());

            assertThat(report.exit()).isZero();
            assertThat(report.row("--grace").result()).isEqualTo("warning");
            assertThat(report.row("--grace").remedy().contains("--slot")).isEqualTo(!line.startsWith(slots));
        }
        for (String line : List.of(slots + "asg self true", "elb " + moto.classic() + " true")) {
            assertThat(check(group.master(), line).run().out())
                    .contains("membership")
                    .doesNotContain("--grace");
        }
        InProcess.Run job = Workers.on(group.master(), iam.url())
                .args("asg", "self", "true")
                .run();
        assertThat(job.exit()).isZero();
        assertThat(job.out() + job.err()).isEmpty();
    }

    @Test
    void anotherRegionThanTheInstancesIsAWarning() {
        try (MetadataServer metadata = MetadataServer.of(group.master(), "10.0.0.5")) {
            InProcess check =
                    InProcess.script("ClusterCron").aws(iam.url()).on(metadata).env("AWS_REGION", "eu-west-1");

            CheckReport.Row row = CheckReport.of(check.args("--check", "--json", "--aws-timeout=30s", "asg", "self")
                            .run())
                    .row("AWS region");

            assertThat(row.result()).isEqualTo("warning");
            assertThat(row.remedy()).isEqualTo("if that is not intended, change AWS_REGION to us-east-1");
        }
    }

    @Test
    void aStoreThatIgnoresConditionsFails() {
        s3.on("PUT .*", Collections.nCopies(10, S3Proxy.Fault.IGNORE_CONDITION).toArray(S3Proxy.Fault[]::new));

        CheckReport report = CheckReport.of(withS3().run());

        assertThat(report.exit()).isEqualTo(78);
        assertThat(report.with("failed")).singleElement().asString().contains("jobs could run twice");
    }

    @Test
    void aDemandForTheEncryptionHeaderGetsTheRemedyOfTheRun() {
        s3.demandEncryption();
        s3.on("GET /" + bucket + "/?", S3Proxy.Fault.NONE, S3Proxy.Fault.DENIED);

        CheckReport report = CheckReport.of(withS3().run());

        assertThat(report.row("S3 write").remedy()).contains("s3:PutObject", "add --sse or --kms-key");
    }

    @Test
    void everyProblemIsReportedInOneRun() {
        CheckReport report = CheckReport.of(check(
                        "i-0123",
                        "--store s3://no-such-bucket --job a --slot 30d --expect-every 2h --ping http://127.0.0.1:9/a asg "
                                + group.name() + " no-such-command")
                .env("TZ", "CET-1")
                .run());

        assertThat(report.exit()).isEqualTo(78);
        assertThat(report.with("failed"))
                .extracting(CheckReport.Row::check)
                .contains("membership", "command", "S3 list");
        assertThat(report.with("warning"))
                .extracting(CheckReport.Row::check)
                .contains("time zone", "slot", "--expect-every");
        assertThat(report.with("not checked"))
                .extracting(CheckReport.Row::check)
                .contains("ping", "S3 conditional writes");
    }

    @Test
    void withEtcdItChangesNothingAndKnowsALimitedRole() {
        try (EtcdServer etcd = EtcdServer.start()) {
            etcd.put("/clustercron/.jobs/report/paused", "{}");
            String line = "--endpoints " + etcd.url() + " --job report --slot 1h asg self true";

            CheckReport paused = CheckReport.of(check(group.other(), line).run());
            assertThat(paused.exit()).as("%s", paused).isZero();
            assertThat(paused.row("pause").detail()).contains("is paused");
            assertThat(paused.row("etcd write /clustercron/report/").result()).isEqualTo("ok");
            assertThat(etcd.all("/")).containsOnlyKeys("/clustercron/.jobs/report/paused");

            etcd.addUser("cron", "password", "/clustercron/report/");
            etcd.enableAuth("secret");
            CheckReport limited = CheckReport.of(check(group.other(), line)
                    .env("ETCDCTL_USER", "cron:password")
                    .run());
            assertThat(limited.exit()).as("%s", limited).isEqualTo(77);
            assertThat(limited.row("pause").result()).isEqualTo("failed");
        }
    }
}
