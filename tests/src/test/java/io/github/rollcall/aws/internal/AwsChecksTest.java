package io.github.rollcall.aws.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsOptions;
import io.github.rollcall.check.CheckOptions;
import io.github.rollcall.check.internal.Checklist;
import io.github.rollcall.check.internal.Fact;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.check.internal.Report;
import io.github.rollcall.ec2.IdentityOptions;
import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.harness.CheckReport;
import io.github.rollcall.harness.IamPolicy;
import io.github.rollcall.harness.IamProxy;
import io.github.rollcall.harness.IamProxy.Response;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.tool.Tool;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import software.amazon.awssdk.services.elasticloadbalancing.ElasticLoadBalancingClient;
import software.amazon.awssdk.services.sts.StsClient;

class AwsChecksTest {
    private static final String ACTION = "elasticloadbalancing:DescribeInstanceHealth";

    private final MetadataServer metadata = MetadataServer.of("i-1", "10.0.0.5");
    private final IamProxy iam = IamProxy.before(URI.create("http://127.0.0.1:" + Ports.next()))
            .answer(ACTION, request -> Response.error(400, "InvalidInstance", "no"));

    @Command(name = "checked")
    static final class Checked extends Tool {
        @Mixin
        CheckOptions.WithJson check;

        @Mixin
        IdentityOptions identity;

        @Mixin
        AwsOptions options;

        @Override
        public Integer call() {
            return Checklist.run(check, list -> {
                var _ = MetadataChecks.instance(list, identity);
                Fact<AwsClients> account = AwsChecks.account(list, options.clients(identity.metadata()));
                list.add(
                        "probe",
                        account,
                        aws -> Permission.of(ACTION)
                                .probe(
                                        () -> aws.client(ElasticLoadBalancingClient.builder())
                                                .describeInstanceHealth(r -> r.loadBalancerName("web")),
                                        "InvalidInstance"));
                list.add("dry run", account, aws -> Ec2DryRun.probe(aws, aws.region(), "DescribeVpcs"));
            });
        }
    }

    @AfterEach
    void stop() {
        iam.close();
        metadata.close();
    }

    private CheckReport check(String... args) {
        return CheckReport.of(checked(args).run());
    }

    private InProcess checked(String... args) {
        return InProcess.of(Checked::new)
                .aws(iam.url())
                .on(metadata)
                .args("--check", "--json", "--aws-retries", "0", "--aws-timeout", "20s")
                .args(args);
    }

    @Test
    void aFileThatIsIgnoredIsAWarning() {
        CheckReport report =
                CheckReport.of(checked().env("AWS_CONFIG_FILE", "$UNSET/config").run());

        assertThat(report.exit()).isZero();
        assertThat(report.row("AWS credentials").result()).isEqualTo("warning");
        assertThat(report.row("AWS credentials").remedy()).contains("UNSET is not set");
    }

    @Test
    void aMalformedEndpointThatOnlyTheCheckUsesDoesNotFailIt() {
        CheckReport report =
                CheckReport.of(checked().env("AWS_ENDPOINT_URL_STS", "nonsense").run());

        assertThat(report.exit()).isZero();
        assertThat(report.row("AWS identity").result()).isEqualTo("not checked");
        assertThat(report.row("probe").result()).isEqualTo("ok");
    }

    @Test
    void namesTheIdentityAndItsOrigin() {
        CheckReport report = check("--region", "eu-west-1");

        assertThat(report.checks()).hasSize(7).allMatch(row -> row.result().equals("ok"));
        assertThat(report.row("AWS region").detail()).isEqualTo("eu-west-1, from --region");
        assertThat(report.row("AWS credentials").detail()).contains("the variable AWS_ACCESS_KEY_ID");
        assertThat(report.row("AWS identity").detail()).isEqualTo(IamProxy.CALLER);
        assertThat(check("--instance-id", "i-2").row("metadata service").result())
                .isEqualTo("not checked");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "kms:GenerateDataKey on resource: arn:aws:kms:us-east-1:1:key/k because no identity-based policy allows it | allow kms:GenerateDataKey on arn:aws:kms:us-east-1:1:key/k in the IAM policy",
                "kms:Decrypt on resource: arn:aws:kms:us-east-1:1:key/k because no resource-based policy allows it | allow kms:Decrypt on arn:aws:kms:us-east-1:1:key/k in the key policy",
                "s3:PutObject on resource: \"arn:aws:s3:::b/k\" with an explicit deny in a resource-based policy | Deny statement for s3:PutObject on arn:aws:s3:::b/k in the bucket policy",
                "x with an explicit deny in a service control policy | in the service control policy",
                "x because no VPC endpoint policy allows it | in the VPC endpoint policy",
                "x because no permissions boundary allows it | in the permissions boundary"
            })
    void theRemedyFollowsWhatAwsSays(String reason, String remedy) {
        iam.answer(
                ACTION,
                request -> Response.error(
                        403, "AccessDenied", "User: " + "u".repeat(500) + " is not authorized to perform: " + reason));

        assertThat(check().row("probe").remedy()).contains(remedy);
    }

    /** The statement denies every request that does not pass through the VPC endpoint. */
    @Test
    void aDenyStatementThatIsIntendedStaysIfTheRequestMeetsItsConditions() {
        iam.answer(ACTION, request -> Response.error(403, "AccessDenied", "with an explicit deny"));

        assertThat(check().row("probe").remedy())
                .startsWith("check the conditions of the Deny statement")
                .doesNotContain("allow");
        try (IamProxy vpcEndpoint =
                IamProxy.before(iam.url()).answer(ACTION, request -> Response.error(400, "InvalidInstance", "no"))) {
            CheckReport report = CheckReport.of(checked().aws(vpcEndpoint.url()).run());
            assertThat(report.row("probe").result()).isEqualTo("ok");
        }
    }

    @Test
    void anStsThatNeverRespondsIsNotChecked() {
        Semaphore never = new Semaphore(0);
        iam.answer("sts:GetCallerIdentity", request -> {
            never.acquireUninterruptibly();
            return null;
        });
        AwsClients aws = new AwsClients(
                new AwsClients.Settings("us-east-1", iam.url(), Duration.ofSeconds(10), 2),
                new InstanceMetadataClient(Map.of(
                        "AWS_EC2_METADATA_SERVICE_ENDPOINT", metadata.url().toString())),
                Map.of("AWS_ACCESS_KEY_ID", "AKIAROLLCALLTEST", "AWS_SECRET_ACCESS_KEY", "test"));
        var _ = aws.client(StsClient.builder());

        Report report = Checklist.report(
                Duration.ofSeconds(6),
                list -> list.add("next", AwsChecks.account(list, aws), any -> Finding.ok("ran")));
        never.release(10);

        assertThat(report.exit()).as(report::table).isZero();
        assertThat(report.table()).containsPattern("AWS identity +not checked").containsPattern("next +ok");
    }

    @Test
    void aDenialNamesTheActionAndTheResource() {
        iam.enforce(IamPolicy.of());

        CheckReport report = check();

        assertThat(report.exit()).isEqualTo(77);
        assertThat(report.row("probe").remedy()).isEqualTo("allow " + ACTION + " on * in the IAM policy");
        assertThat(report.row("dry run").detail()).startsWith("ec2:DescribeVpcs is denied on *");
    }

    @ParameterizedTest
    @CsvSource({"400, ValidationError, not checked", "400, LoadBalancerNotFound, failed", "503, Unavailable, failed"})
    void anUnexpectedRejectionIsNeverOk(int status, String code, String result) {
        iam.answer(ACTION, request -> Response.error(status, code, "no"));

        assertThat(check().row("probe").result()).isEqualTo(result);
    }

    @ParameterizedTest
    @CsvSource({"403, InvalidClientTokenId, failed, not checked, 77", "503, Unavailable, not checked, ok, 0"})
    void onlyRejectedCredentialsStopTheProbes(int status, String code, String identity, String probe, int exit) {
        iam.answer("sts:GetCallerIdentity", request -> Response.error(status, code, "no"));

        CheckReport report = check();

        assertThat(report.row("AWS identity").result()).isEqualTo(identity);
        assertThat(report.row("probe").result()).isEqualTo(probe);
        assertThat(report.exit()).isEqualTo(exit);
    }

    @ParameterizedTest
    @CsvSource({"0, ok, agrees", "-15, ok, agrees", "-60, warning, 50s behind", "600, failed, 599s ahead"})
    void comparesTheClockDespiteASlowResponse(int offset, String result, String detail) {
        Instant sent = Instant.parse("2026-01-01T00:00:00Z").plusSeconds(offset);

        Finding finding =
                ClockCheck.DEFAULT.compare(Optional.of("Thu, 01 Jan 2026 00:00:00 GMT"), sent, sent.plusSeconds(10));

        assertThat(finding.result()).hasToString(result);
        assertThat(finding.detail()).startsWith(detail);
    }

    @ParameterizedTest
    @CsvSource({"-900, ok", "1900, ok", "-1100, warning", "2100, warning"})
    void anOptionCanNeedAMoreExactClock(int offsetMillis, String result) {
        Instant sent = Instant.parse("2026-01-01T00:00:00Z").plusMillis(offsetMillis);

        Finding finding = ClockCheck.forOption("--take-turns", Duration.ofSeconds(1))
                .compare(Optional.of("Thu, 01 Jan 2026 00:00:00 GMT"), sent, sent);

        assertThat(finding.result()).hasToString(result);
        assertThat(finding.detail().endsWith("--take-turns needs a difference below 1s"))
                .isEqualTo(result.equals("warning"));
    }
}
