package io.github.rollcall.aws;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Settings that boto3 accepts, and that must lead to the same identity and endpoint here. */
class BotoAgreementTest extends AwsScene {
    private static final String ROLE = "role_arn = arn:aws:iam::123456789012:role/OTHER|";

    private static Run succeeds(InProcess probe) {
        Run run = probe.run();
        assertThat(run.exit()).as("%s", run).isZero();
        return run;
    }

    @ParameterizedTest
    @CsvSource({
        "AWS_SHARED_CREDENTIALS_FILE, $HOME/keys, default",
        "AWS_CONFIG_FILE, ${HOME}/${NAME}s, default",
        "AWS_CONFIG_FILE, $TILDE/keys, default",
        "BOTO_CONFIG, $HOME/keys, Credentials",
        "BOTO_PATH, /missing:$HOME/keys, Credentials"
    })
    void variablesInTheNameOfAFileAreExpanded(String variable, String name, String section) throws IOException {
        write("keys", "[" + section + "]|" + keys("AKIAFILE"));

        Run run =
                succeeds(probe("--boto").env(variable, name).env("NAME", "key").env("TILDE", "~"));

        assertThat(callers()).containsExactly(ELB + " AKIAFILE");
        assertThat(run.err()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "AWS_SHARED_CREDENTIALS_FILE, $UNSET/keys, UNSET is not set",
        "AWS_CONFIG_FILE, ${UNSET}/keys, UNSET is not set",
        "BOTO_CONFIG, $UNSET/keys, UNSET is not set",
        "AWS_CONFIG_FILE, ~no-such-user/keys, no-such-user is not in /etc/passwd"
    })
    void aNameThatCannotBeExpandedCausesOneWarning(String variable, String name, String reason) {
        Run run = succeeds(probe("--boto").env(variable, name));

        assertThat(run.err()).contains("warning: ", variable, reason).hasLineCount(1);
        assertThat(callers()).containsExactly(ELB + " " + INSTANCE_KEY);
    }

    @Test
    void aFileWithADollarSignInItsNameIsStillRead() throws IOException {
        Path file = write("a$HOME", "[default]|" + keys("AKIAFILE"));

        assertThat(succeeds(probe().env("AWS_CONFIG_FILE", file.toString())).err())
                .isEmpty();
        assertThat(callers()).containsExactly(ELB + " AKIAFILE");
    }

    @Test
    void aPlainPathThatDoesNotExistLeadsToTheRole() {
        assertThat(succeeds(probe().env("AWS_CONFIG_FILE", home + "/missing")).err())
                .isEmpty();
        assertThat(callers()).containsExactly(ELB + " " + INSTANCE_KEY);
    }

    @ParameterizedTest
    @CsvSource({"'', /", "/, /", "/aws, /aws", "/aws/, /aws/", "/a%20b/c, /a%20b/c"})
    void thePathOfAnEndpointIsUsed(String path, String requested) throws IOException {
        write(".aws/config", "[default]|" + ROLE + "credential_source = Ec2InstanceMetadata");

        succeeds(probe().env("AWS_ENDPOINT_URL", url() + path));

        assertThat(calls).extracting(Call::path).containsExactly(requested, requested);
    }

    @Test
    void twoSectionsForTheDefaultProfileAreMergedWithAWarning() throws IOException {
        Path config = write(
                ".aws/config",
                "[default]|" + keys("AKIAFILE") + "[profile default]|region = eu-west-1|[profile b]|" + keys("AKIAB"));

        assertThat(succeeds(probe()).err())
                .contains("warning: " + config, "[default]", "[profile default]")
                .hasLineCount(1);
        assertThat(succeeds(probe().env("AWS_PROFILE", "b")).err()).isEmpty();
        assertThat(callers()).containsExactly(ELB + " AKIAFILE", ELB + " AKIAB");
    }

    @ParameterizedTest
    @ValueSource(strings = {"cat|  FILE", "cat \\|  FILE", "|  cat|  FILE"})
    void aCredentialProcessMayContinueOnTheNextLine(String command) throws IOException {
        Path file = write("document", document("AKIAPROCESS"));
        write(".aws/config", "[default]|credential_process = " + command.replace("FILE", file.toString()));

        succeeds(probe());

        assertThat(callers()).containsExactly(ELB + " AKIAPROCESS");
    }

    @ParameterizedTest
    @CsvSource({"use_fips_endpoint = no", "use_dualstack_endpoint = 0", "ignore_configured_endpoint_urls = Off"})
    void otherWordsForFalseAreAccepted(String setting) throws IOException {
        write(".aws/config", "[default]|" + setting);

        succeeds(probe());
    }

    /** The SDK reads these variables from the process, so the tool cannot run in this JVM. */
    @ParameterizedTest
    @ValueSource(strings = {"", "no"})
    void anEmptyOrNegativeFlagVariableIsAccepted(String value) {
        ToolRunner.Run run = statusProcess()
                .env("AWS_USE_FIPS_ENDPOINT", value)
                .env("AWS_USE_DUALSTACK_ENDPOINT", value)
                .env("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS", value)
                .env("AWS_DISABLE_REQUEST_COMPRESSION", value)
                .run();

        assertThat(calls).as("%s", run).isNotEmpty();
    }

    @Test
    void anEmptyFlagVariableDoesNotOverrideTheProfile() throws IOException {
        Path config = write("config", "[default]|use_fips_endpoint = true");

        ToolRunner.Run run = statusProcess()
                .env("AWS_CONFIG_FILE", config.toString())
                .env("AWS_USE_FIPS_ENDPOINT", "")
                .run();

        assertThat(run.err()).contains("FIPS and custom endpoint are not supported");
    }

    private ToolRunner statusProcess() {
        return ToolRunner.withoutJbang("ElbPresence")
                .aws(URI.create(url()))
                .on(metadata)
                .args("--elb", "web", "--status");
    }

    @ParameterizedTest
    @ValueSource(strings = {"*", "127.0.0.1"})
    void anUnsupportedProxyIsIgnoredForExemptHosts(String noProxy) {
        succeeds(probe().env("HTTP_PROXY", "https://127.0.0.1:9").env("NO_PROXY", noProxy));
    }

    @Test
    void anUnsupportedProxyIsRefusedOnlyIfTheStandardEndpointNeedsIt() {
        InProcess settings =
                probe("--settings").env("AWS_ENDPOINT_URL", null).env("HTTPS_PROXY", "https://127.0.0.1:9");

        assertThat(settings.run().exit()).isEqualTo(78);
        succeeds(settings.env("NO_PROXY", "amazonaws.com"));
        succeeds(settings.args("--endpoint-url", url()));
    }

    @Test
    void aMalformedEndpointIsRefusedOnlyIfItIsUsed() {
        succeeds(probe().env("AWS_ENDPOINT_URL_DYNAMODB", "localhost:8000").env("AWS_ENDPOINT_URL_STS", "nonsense"));

        Run run = probe().env("AWS_ENDPOINT_URL_ELASTIC_LOAD_BALANCING", "nonsense")
                .run();
        assertThat(run.exit()).isEqualTo(78);
        assertThat(run.err()).contains("AWS_ENDPOINT_URL_ELASTIC_LOAD_BALANCING is 'nonsense'");
    }
}
