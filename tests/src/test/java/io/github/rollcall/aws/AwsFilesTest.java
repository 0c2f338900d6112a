package io.github.rollcall.aws;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Regions, endpoints and timeouts from options, variables, the AWS files and the boto files. */
class AwsFilesTest extends AwsScene {
    private void assertFails(InProcess probe, int exit, String... message) {
        Run run = probe.run();
        assertThat(run.exit()).as("%s", run).isEqualTo(exit);
        assertThat(run.err()).contains(message).hasLineCount(1);
        assertThat(calls).isEmpty();
    }

    private static String out(InProcess probe) {
        Run run = probe.run();
        assertThat(run.exit()).as("%s", run).isZero();
        return run.out();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[default]|REGION = eu-west-1",
                "[default]|region: eu-west-1",
                "[default]|  region = eu-west-1|  output = json",
                "[default]|region = eu-west-1 # Ireland",
                "[default]|region = \"eu-west-1\" ; Ireland",
                "[default]|region =|  eu-west-1",
                "[default] # mine\r|region=eu-west-1\r|",
                "\uFEFF[profile default]|region = eu-west-1",
                "[profile \"default\"]|region = eu-west-1",
                "[DEFAULT]|region = eu-west-1|[default]",
                "[profile unused]|  output = json|    more|[default]|region = eu-west-1",
                "[default]|s3 =|  region = us-west-2|region = eu-west-1",
                "[default]|region = eu-west-1|[other]|region = us-west-2|[profile Default]|region = us-west-2"
            })
    void ordinaryFormsOfTheConfigFileAreRead(String text) throws IOException {
        write(".aws/config", text);

        assertThat(out(probe())).isEqualTo("eu-west-1");
        assertThat(calls.get(0).region()).isEqualTo("eu-west-1");
    }

    @Test
    void aCommentInAnotherEncodingDoesNoHarm() throws IOException {
        String text = "[default]\r\n# für\r\nAWS_ACCESS_KEY_ID = AKIAFILE\r\nAWS_SECRET_ACCESS_KEY = s\r\n";
        Files.writeString(write(".aws/credentials", ""), text, StandardCharsets.ISO_8859_1);

        out(probe());

        assertThat(callers()).containsExactly(ELB + " AKIAFILE");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "region = eu-west-1; line 1: expected a [section] header",
                "[default]|region eu-west-1; line 2: expected [section] or name = value",
                "[default]|region = eu-west-1|  output = json; line 2: region continues on the next line",
                "[default]|region = eu-west-1a; line 2: region is 'eu-west-1a'",
                "[default]|use_fips_endpoint = yes; line 2: use_fips_endpoint is 'yes': expected true or false"
            })
    void aMistakeInTheConfigFileIsNamed(String text, String message) throws IOException {
        Path config = write(".aws/config", text);

        assertFails(probe(), 78, config.toString(), message);
    }

    @Test
    void aHugeFileIsRefusedByName() throws IOException {
        Path config = write(".aws/config", "");
        try (RandomAccessFile file = new RandomAccessFile(config.toFile(), "rw")) {
            file.setLength(100L * 1024 * 1024);
        }

        assertFails(probe(), 78, config + " is larger than the limit of 1 MiB");
    }

    @ParameterizedTest
    @CsvSource({
        "us-east-1a, not an Availability Zone; did you mean us-east-1?",
        "us-west-2-lax-1a, did you mean us-west-2?",
        "EU-WEST-1, did you mean eu-west-1?",
        "eu-west1, did you mean eu-west-1?",
        "ap_south_east, expected a region such as us-east-1",
        "us-east, expected a region such as us-east-1",
        "US East (Ohio), expected a region such as us-east-1",
        "example.com/, expected a region such as us-east-1"
    })
    void aMistypedRegionIsNeverSent(String region, String message) {
        assertFails(probe("--region", region), 64, "--region is '" + region + "'", message);
        assertFails(probe().env("AWS_REGION", region), 78, "AWS_REGION is '" + region + "'", message);
    }

    @Test
    void otherRegionNamesNeedACustomEndpoint() {
        assertFails(probe("--settings", "--region", "local").env("AWS_ENDPOINT_URL", null), 78, "--region is 'local'");
        assertThat(out(probe("--region", "local"))).isEqualTo("local");
    }

    @ParameterizedTest
    @CsvSource({"AWS_USE_FIPS_ENDPOINT, FIPS", "AWS_USE_DUALSTACK_ENDPOINT, Dualstack"})
    void anEndpointVariantWithACustomEndpointIs78(String variable, String name) {
        assertFails(probe().env(variable, "true"), 78, name + " and custom endpoint are not supported", variable);
    }

    @Test
    void endpointsOfTheProfileRankBelowVariables() throws IOException {
        InProcess settings = probe("--settings").env("AWS_ENDPOINT_URL", null);
        String config = "[default]|ENDPOINT_URL = http://all|";
        write(".aws/config", config);
        assertThat(out(settings)).startsWith("http://all ");

        write(".aws/config", config + "services = s|[services s]|elastic_load_balancing =|  endpoint_url = http://one");
        assertThat(out(settings)).startsWith("http://one ");
        assertThat(out(probe("--settings"))).startsWith(url() + " ");
        assertThat(out(settings.env("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS", "true")))
                .doesNotContain("http://one", "http://all");
    }

    @Test
    void theOriginalsBotoFileConfiguresEverything() throws IOException {
        write(
                ".boto",
                "[Credentials]|" + keys("AKIABOTO") + "|[Boto]|elb_region_name = eu-west-1|"
                        + "elb_region_endpoint = elb.example|http_socket_timeout = 2.5|num_retries = 7");
        InProcess settings = probe("--boto", "--settings").env("AWS_ENDPOINT_URL", null);

        assertThat(out(probe("--boto"))).isEqualTo("eu-west-1");
        assertThat(callers()).containsExactly(ELB + " AKIABOTO");
        assertThat(out(settings)).isEqualTo("https://elb.example 2500ms 8");
        assertThat(out(settings.args("--aws-timeout", "5s", "--aws-retries", "2")))
                .isEqualTo("https://elb.example 5000ms 3");
        assertThat(out(settings.args("--region", "us-west-2")))
                .as("the endpoint belongs to another region")
                .doesNotContain("elb.example");
    }

    @Test
    void botoFilesRankBelowAwsFilesAndAreOptIn() throws IOException {
        Path system = write("boto.cfg", "[Boto]|elb_region_name = eu-west-3|num_retries = 0");
        Path own = write(".boto", "[Credentials]|" + keys("AKIABOTO") + "[Boto]|elb_region_name = eu-west-2");
        InProcess both = probe("--boto").env("BOTO_PATH", system + ":" + own);

        assertThat(out(probe())).isEqualTo("us-east-1");
        assertThat(callers()).containsExactly(ELB + " " + INSTANCE_KEY);
        assertThat(out(both)).isEqualTo("eu-west-2");
        assertThat(out(both.args("--settings"))).endsWith(" 1");
        assertThat(out(both.env("BOTO_CONFIG", system.toString()))).isEqualTo("eu-west-3");
        write(".aws/config", "[default]|region = eu-west-1");
        assertThat(out(both)).isEqualTo("eu-west-1");
    }

    @Test
    void theRegionIsTakenFromBotosEndpoint() throws IOException {
        write(".boto", "[Boto]|elb_region_endpoint = elasticloadbalancing.eu-west-1.amazonaws.com");

        assertThat(out(probe("--boto"))).isEqualTo("eu-west-1");
    }

    @Test
    void aMalformedBotoFileWithoutKeysOrRegionIsIgnored() throws IOException {
        Path boto = write(".boto", "[Credentials]|# aws_access_key_id = AKIAOLD|---|[Boto]|debug = 0");

        Run run = probe("--boto").run();

        assertThat(run.err()).contains("warning: " + boto + " is not a valid ini file: line 3");
        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(callers()).containsExactly(ELB + " " + INSTANCE_KEY);
    }

    @Test
    void aMalformedBotoFileFailsOnlyIfItIsNeeded() throws IOException {
        Path boto = write(".boto", keys("AKIABOTO"));

        Run needed = probe("--boto").run();
        assertThat(needed.exit()).isEqualTo(78);
        assertThat(needed.err()).contains("error: " + boto + " is not a valid ini file: line 1");

        out(probe("--boto", "--region", "eu-west-1")
                .env("AWS_ACCESS_KEY_ID", "AKIAENV")
                .env("AWS_SECRET_ACCESS_KEY", "s"));
        assertThat(callers()).containsExactly(ELB + " AKIAENV");
    }
}
