package io.github.rollcall.aws;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The instance always has a working role here, so a fallback to it would be seen as a call to ELB. */
class CredentialsTest extends AwsScene {
    private static final String ARN = "arn:aws:iam::222222222222:role/";
    private static final String ROLE = "[default]|role_arn = " + ARN + "OTHER|";
    private static final String FROM_INSTANCE = ROLE + "credential_source = Ec2InstanceMetadata|";

    private void assertCalls(InProcess probe, String... expected) {
        calls.clear();
        Run run = probe.args("-vv").run();
        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(callers()).containsExactly(expected);
        assertThat(run.err()).doesNotContain(SECRET);
    }

    private void assertFails(InProcess probe, int exit, String message) {
        Run run = probe.args("-vv").run();
        assertThat(run.exit()).as("%s", run).isEqualTo(exit);
        assertThat(run.err()).contains(message).doesNotContain(SECRET);
        assertThat(calls).noneMatch(call -> call.action().equals(ELB));
    }

    @Test
    void sourcesRankAsInTheAwsCli() throws IOException {
        InProcess probe = probe("--boto");
        assertCalls(probe, ELB + " " + INSTANCE_KEY);

        probe = probe.env("AWS_CONTAINER_CREDENTIALS_FULL_URI", url() + CONTAINER)
                .env(
                        "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE",
                        write("pod", "pod-token|").toString());
        assertCalls(probe, CONTAINER + " pod-token", ELB + " AKIACONTAINER");

        write(".boto", "[Credentials]|" + keys("AKIABOTO"));
        assertCalls(probe, ELB + " AKIABOTO");

        probe = probe.env(
                "AWS_CREDENTIAL_FILE",
                write("ec2", "AWSAccessKeyId=AKIAEC2|AWSSecretKey=s").toString());
        assertCalls(probe, ELB + " AKIAEC2");

        String config = "[default]|" + keys("AKIACONFIG");
        write(".aws/config", config);
        assertCalls(probe, ELB + " AKIACONFIG");

        config += "credential_process = cat '" + write("process", document("AKIAPROCESS")) + "'|";
        write(".aws/config", config);
        assertCalls(probe, ELB + " AKIAPROCESS");

        write(".aws/credentials", "[default]|" + keys("AKIAFILE"));
        assertCalls(probe, ELB + " AKIAFILE");

        probe = probe.env("AWS_WEB_IDENTITY_TOKEN_FILE", write("token", "jwt|").toString())
                .env("AWS_ROLE_ARN", ARN + "WEB");
        assertCalls(probe, "AssumeRoleWithWebIdentity", ELB + " ASIAWEB");
        assertThat(calls.get(0).parameters()).containsEntry("WebIdentityToken", "jwt");

        write(".aws/config", config + "role_arn = " + ARN + "SELF|source_profile = default");
        assertCalls(probe, "AssumeRole AKIAFILE", ELB + " ASIASELF");

        assertCalls(probe.env("AWS_ACCESS_KEY_ID", "AKIAENV\r").env("AWS_SECRET_ACCESS_KEY", SECRET), ELB + " AKIAENV");
    }

    @Test
    void rolesCanBeChained() throws IOException {
        write(
                ".aws/config",
                FROM_INSTANCE + "[profile last]|role_arn = " + ARN + "LAST|source_profile = default|"
                        + "external_id = x#1|role_session_name = me|duration_seconds = 900");

        assertCalls(
                probe().env("AWS_DEFAULT_PROFILE", "last"),
                "AssumeRole " + INSTANCE_KEY,
                "AssumeRole ASIAOTHER",
                ELB + " ASIALAST");
        assertThat(calls.get(1).parameters())
                .containsEntry("ExternalId", "x#1")
                .containsEntry("RoleSessionName", "me")
                .containsEntry("DurationSeconds", "900");
    }

    @ParameterizedTest
    @CsvSource({
        "403, AccessDenied, 77, 1",
        "403, ExpiredToken, 77, 1",
        "403, RegionDisabledException, 77, 1",
        "400, ValidationError, 78, 1",
        "400, Throttling, 75, 2",
        "503, ServiceUnavailable, 69, 2"
    })
    void aRoleThatFailsIsNeverReplaced(int status, String code, int exit, int attempts) throws IOException {
        write(".aws/config", FROM_INSTANCE);
        faults.addAll(Collections.nCopies(20, new Fault(status, code)));

        assertFails(probe("--aws-retries", "1"), exit, "cannot assume the role " + ARN + "OTHER");
        assertThat(calls).hasSize(attempts);
    }

    @Test
    void throttledStsIsRetried() throws IOException {
        write(".aws/config", FROM_INSTANCE);
        faults.add(new Fault(400, "Throttling"));

        assertCalls(probe(), "AssumeRole " + INSTANCE_KEY, "AssumeRole " + INSTANCE_KEY, ELB + " ASIAOTHER");
    }

    @Test
    void awsTimeoutBoundsSts() throws IOException {
        write(".aws/config", FROM_INSTANCE);
        faults.addAll(Collections.nCopies(20, new Fault(SILENCE, "")));

        assertFails(probe("--aws-timeout", "500ms", "--aws-retries", "1"), 69, "did not respond within --aws-timeout");
        assertThat(calls).hasSizeLessThanOrEqualTo(2);
    }

    @Test
    void aRejectedWebIdentityIs77() throws IOException {
        write(".aws/config", ROLE + "web_identity_token_file = " + write("token", SECRET));
        faults.add(new Fault(400, "IDPRejectedClaim"));

        assertFails(probe(), 77, "IDPRejectedClaim");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "role_arn = a; 78; needs either source_profile or credential_source",
                "role_arn = a|source_profile = b|credential_source = Environment; 78; needs either",
                "role_arn = a|source_profile = gone; 78; line 3: source_profile is 'gone', and no profile",
                "role_arn = a|source_profile = default; 78; chain that loops",
                "role_arn = a|source_profile = b|[profile b]|region = us-east-1; 78; has no credentials",
                "role_arn = a|credential_source = Ec2; 78; expected Ec2InstanceMetadata, EcsContainer or Environment",
                "role_arn = a|credential_source = Environment; 78; AWS_ACCESS_KEY_ID is not set",
                "role_arn = a|credential_source = EcsContainer; 78; RELATIVE_URI is not set",
                "role_arn = a|credential_source = Ec2InstanceMetadata|mfa_serial = m; 78; MFA code",
                "role_arn = a|web_identity_token_file = ~/gone; 78; gone: no such file",
                "web_identity_token_file = ~/gone; 78; no AWS_ROLE_ARN or role_arn",
                "aws_access_key_id = AKIAHALF; 78; aws_access_key_id is set, but aws_secret_access_key is not",
                "aws_access_key_id =|aws_secret_access_key =; 78; aws_access_key_id is empty",
                "sso_session = s|sso_account_id = 1|sso_role_name = r; 77; [sso-session NAME]",
                "credential_process = exit 3; 77; exited with 3",
                "credential_process = echo " + SECRET + "; 77; printed no JSON",
                "credential_process = yes; 77; more than 64 KiB"
            })
    void aBrokenProfileIsNeverReplaced(String settings, int exit, String message) throws IOException {
        write(".aws/config", "[default]|" + settings);

        assertFails(probe(), exit, message);
    }

    @Test
    void halfAKeyInVariablesIsNeverReplaced() {
        assertFails(probe().env("AWS_ACCESS_KEY_ID", "AKIAHALF"), 78, "but AWS_SECRET_ACCESS_KEY is not");
    }

    @Test
    void aContainerEndpointIsRetriedButNeverReplaced() {
        InProcess probe = probe().env("AWS_CONTAINER_CREDENTIALS_FULL_URI", url() + CONTAINER);
        faults.add(new Fault(403, ""));
        assertFails(probe, 77, "returned HTTP 403");

        faults.add(new Fault(429, ""));
        assertCalls(probe, CONTAINER, CONTAINER, ELB + " AKIACONTAINER");
    }

    @Test
    void aContainerTokenIsNotSentInClearTextElsewhere() {
        // This name is not on the list of local hosts, although it is this test's own server.
        String other = url().replace("127.0.0.1", "[::ffff:127.0.0.1]") + CONTAINER;

        assertFails(probe().env("AWS_CONTAINER_CREDENTIALS_FULL_URI", other), 78, "must use https");
        assertThat(calls).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"iam/security-credentials/", "iam/security-credentials/role", "placement/region"})
    void aBriefFaultOfTheMetadataServiceIsOutlasted(String path) {
        metadata.failing("/latest/meta-data/" + path, 3);

        assertCalls(probe(), ELB + " " + INSTANCE_KEY);
        assertThat(metadata.requestsWithoutToken()).isZero();
    }

    @Test
    void theCacheScopeDependsOnIdentityAndEndpoint() throws IOException {
        write(
                ".aws/config",
                FROM_INSTANCE.replace("default", "profile role") + "[profile own]|endpoint_url = http://a");
        write(".aws/credentials", "[one]|" + keys("AKIAONE") + "[two]|" + keys("AKIATWO"));
        InProcess scope = probe("--scope");
        InProcess standard = scope.env("AWS_ENDPOINT_URL", null);
        List<String> scopes = List.of(
                        scope,
                        scope.env("AWS_PROFILE", "role"),
                        scope.env("AWS_PROFILE", "one"),
                        scope.env("AWS_PROFILE", "two"),
                        scope.args("--endpoint-url", "http://127.0.0.1:9"),
                        scope.env("AWS_ENDPOINT_URL_ELASTIC_LOAD_BALANCING", "http://127.0.0.1:9"),
                        standard,
                        standard.env("AWS_PROFILE", "own"))
                .stream()
                .map(probe -> probe.run().out())
                .toList();

        assertThat(scopes).doesNotHaveDuplicates().allMatch(digest -> digest.matches("[0-9a-f]{16}"));
        assertThat(scope.run().out()).isEqualTo(scopes.get(0));
        assertThat(calls).isEmpty();

        Files.writeString(
                home.resolve(".aws/credentials"), "[one]\n" + keys("AKIANEW").replace('|', '\n'));
        assertThat(scope.env("AWS_PROFILE", "one").run().out()).isNotIn(scopes);
    }

    @Test
    void aRevokedKeyInABotoFileFallsBackToTheRole() throws IOException {
        Path boto = write(".boto", "[Credentials]|" + keys("AKIABOTO"));
        rejectedKeys.put("AKIABOTO", "InvalidClientTokenId");

        Run run = probe("--boto").run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(callers()).containsExactly(ELB + " AKIABOTO", ELB + " " + INSTANCE_KEY);
        assertThat(run.err())
                .contains("warning: AWS does not know the access key in " + boto + "; using the instance role")
                .doesNotContain("remove");
        // Another program needs the key, so it stays in the file.
        assertThat(probe("--boto").run().exit()).isZero();

        metadata.without("/latest/meta-data/iam/security-credentials/");
        run = probe("--boto").run();
        assertThat(run.exit()).isEqualTo(77);
        assertThat(run.err())
                .contains(boto.toString(), "this instance has no role")
                .doesNotContain("using the instance role");
    }

    @ParameterizedTest
    @CsvSource({
        ".boto, Credentials, AccessDenied",
        ".boto, Credentials, SignatureDoesNotMatch",
        ".aws/credentials, default, InvalidClientTokenId"
    })
    void noOtherRefusalFallsBack(String name, String section, String code) throws IOException {
        Path file = write(name, "[" + section + "]|" + keys("AKIAFILE"));
        rejectedKeys.put("AKIAFILE", code);

        Run run = probe("--boto").run();

        assertThat(run.exit()).isEqualTo(77);
        assertThat(run.err()).contains("the credentials came from " + file + ";");
        assertThat(callers()).containsExactly(ELB + " AKIAFILE");
    }

    @Test
    void aRefusalNamesTheRoleAndItsSource() throws IOException {
        write(".aws/config", FROM_INSTANCE);
        rejectedKeys.put("ASIAOTHER", "AccessDenied");
        assertThat(probe().run().err())
                .contains("came from the role " + ARN + "OTHER, assumed with credentials from the instance role;");

        rejectedKeys.put(INSTANCE_KEY, "AccessDenied");
        assertThat(probe().run().err()).contains("cannot assume the role", "came from the instance role;");
    }

    @ParameterizedTest
    @CsvSource({"IDPCommunicationError, 69", "InvalidIdentityToken, 77"})
    void aLastingErrorAboutTheTokenKeepsItsExitCode(String code, int exit) throws IOException {
        write("token", "jwt");
        write(".aws/config", "[default]|role_arn = " + ARN + "WEB|web_identity_token_file = ~/token");
        for (int i = 0; i < 10; i++) {
            faults.add(new Fault(400, code));
        }

        assertThat(probe("--aws-retries", "1").run().exit()).isEqualTo(exit);
    }

    @Test
    void aMalformedExpirationIsNamed() throws IOException {
        Path output = write("keys", "{\"AccessKeyId\": \"a\", \"SecretAccessKey\": \"b\", \"Expiration\": \"soon\"}");
        write(".aws/config", "[default]|credential_process = cat " + output);

        Run run = probe().run();

        assertThat(run.exit()).isEqualTo(77);
        assertThat(run.err()).contains("Expiration").doesNotContain("AccessKeyId", "soon");
    }

    @ParameterizedTest
    @CsvSource({"IDPCommunicationError", "InvalidIdentityToken"})
    void aPassingErrorAboutTheTokenIsRetried(String code) throws IOException {
        write("token", "jwt");
        write(".aws/config", "[default]|role_arn = " + ARN + "WEB|web_identity_token_file = ~/token");
        faults.add(new Fault(400, code));

        assertCalls(probe(), "AssumeRoleWithWebIdentity", "AssumeRoleWithWebIdentity", ELB + " ASIAWEB");
    }

    @ParameterizedTest
    @CsvSource({"eu-west-1, eu-west-1", "cn-north-1, us-east-1"})
    void stsIsCalledInTheConfiguredRegionForRoute53(String configured, String called) throws IOException {
        write(".aws/config", FROM_INSTANCE);

        probe("--route53", "--region", configured).run();

        assertThat(calls).extracting(Call::region).containsExactly(called);
    }

    @Test
    void theEndpointOptionDoesNotRedirectSts() throws IOException {
        write(".aws/config", "[default]|" + FROM_INSTANCE);

        Run run = probe("--endpoint-url", "http://127.0.0.1:9", "--aws-retries", "0")
                .run();

        assertThat(callers()).as("%s", run).containsExactly("AssumeRole " + INSTANCE_KEY);
    }
}
