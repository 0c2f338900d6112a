package io.github.rollcall.clustercron;

import io.github.rollcall.harness.CheckAgreement;
import io.github.rollcall.harness.IamPolicy;
import io.github.rollcall.harness.IamProxy;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.Moto;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Compares {@code clustercron --check} with a run of the job. */
class CronAgreementTest {
    private static final IamPolicy POLICY =
            IamPolicy.of("clustercron-asg", "clustercron-s3").with("PREFIX", "cron");

    @TestFactory
    Stream<DynamicTest> theCheckAgreesWithTheRun() {
        CheckAgreement<Job> agreement = new CheckAgreement<>(Job::new);
        for (String action : List.of("autoscaling:DescribeAutoScalingGroups", "s3:PutObject", "s3:GetObject")) {
            agreement.fault("policy", "no " + action, action, job -> job.iam.enforce(POLICY.without(action)));
        }
        return agreement
                .harmless(
                        "policy",
                        "no DescribeAutoScalingInstances",
                        job -> job.iam.enforce(POLICY.without("autoscaling:DescribeAutoScalingInstances")))
                .exception(
                        "policy",
                        "no s3:DeleteObject",
                        "a later run must delete old slots",
                        job -> job.iam.enforce(POLICY.without("s3:DeleteObject")))
                .harmless("policy", "only this job", job -> job.iam.enforce(only("cron/*/report")))
                .fault("policy", "only another job", "s3:", job -> job.iam.enforce(only("cron/*/cleanup")))
                .fault("policy", "no slots", "s3:", job -> job.iam.enforce(only("cron/jobs")))
                .fault("region", "another region", "eu-west-1", job -> job.options.add("--region=eu-west-1"))
                .fault("group", "a mistyped group", "wrokers", job -> job.group = "wrokers")
                .fault("store", "a mistyped bucket", "bucket", job -> job.store = "s3://no-such-bucket/cron")
                .fault("store", "another prefix", "s3:", job -> job.store += "tab")
                .fault("command", "a missing command", "no-such-command", job -> job.program = "no-such-command")
                .harmless("options", "a short expectation", job -> job.options.add("--expect-every=2h"))
                .harmless(
                        "state",
                        "not the master",
                        job -> job.isOn(Workers.shared().other()))
                .harmless("state", "in a warm pool", job -> job.isOn("i-0123").targetState("Warmed:Running"))
                .exception("state", "not a member", "the job never runs on this instance", job -> job.isOn("i-0123"))
                .cases()
                .map(one -> DynamicTest.dynamicTest(one.name(), one.verify()::run));
    }

    private static IamPolicy only(String folders) {
        return IamPolicy.of("clustercron-asg", "clustercron-s3").with("PREFIX", folders);
    }

    private static final class Job implements CheckAgreement.SetUp {
        final IamProxy iam = IamProxy.before(Moto.shared().url()).enforce(POLICY);
        final MetadataServer metadata = MetadataServer.of(Workers.shared().master(), "10.0.0.5");
        final String bucket = Moto.name("jobs");
        final List<String> options = new ArrayList<>();
        String store = "s3://" + bucket + "/cron";
        String group = Workers.shared().name();
        String program = "true";

        Job() {
            S3StoreTest.S3.createBucket(request -> request.bucket(bucket));
        }

        MetadataServer isOn(String instance) {
            return metadata.with("/latest/meta-data/instance-id", instance);
        }

        @Override
        public InProcess command(String... more) {
            return InProcess.script("ClusterCron")
                    .aws(iam.url())
                    .on(metadata)
                    .args("--aws-timeout=30s", "--skip-exit-code=0", "--job=report", "--slot=438000h", "--store", store)
                    .args(options.toArray(String[]::new))
                    .args(more)
                    .args("asg", group, program);
        }

        /** The job belongs to the whole group, so the run on the master counts as well. */
        @Override
        public Optional<String> failureOfRun() {
            return CheckAgreement.failureOf(command()).or(() -> {
                isOn(Workers.shared().master());
                return CheckAgreement.failureOf(command());
            });
        }

        @Override
        public Object state() {
            return S3StoreTest.S3
                    .listObjectsV2(request -> request.bucket(bucket))
                    .contents();
        }

        @Override
        public void close() {
            iam.close();
            metadata.close();
        }
    }
}
