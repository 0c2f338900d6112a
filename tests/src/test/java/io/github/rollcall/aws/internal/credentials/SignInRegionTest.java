package io.github.rollcall.aws.internal.credentials;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.harness.SignInServices;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.client.builder.AwsSyncClientBuilder;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;

/** Refreshes tokens that only the region of their sign-in accepts. */
class SignInRegionTest {
    private static final String ISSUING_REGION = "eu-north-1";
    private static final Duration EXPIRED = Duration.ofMinutes(-1);
    private static final String LOGIN = "login_session = " + SignInServices.LOGIN_SESSION;

    @TempDir
    private Path home;

    private SignInServices issuer;
    private SignInServices otherRegions;

    @BeforeEach
    void start() throws IOException {
        issuer = new SignInServices();
        otherRegions = new SignInServices();
    }

    @AfterEach
    void stop() {
        issuer.close();
        otherRegions.close();
    }

    private CredentialSource source(String... lines) throws IOException {
        Path config = Files.write(home.resolve("config"), List.of(lines));
        AwsEnvironment environment =
                new AwsEnvironment(Map.of("HOME", home.toString(), "AWS_CONFIG_FILE", config.toString()));
        return new CredentialChain(environment, new AwsFiles(environment), BotoFiles.NONE).select();
    }

    /** Obtains credentials for a call in one region, and returns the regions of the requests. */
    private List<String> regions(CredentialSource source, String ofCall) {
        List<String> regions = new ArrayList<>();
        StsClients clients = new StsClients() {
            @Override
            public <B extends AwsClientBuilder<B, C> & AwsSyncClientBuilder<B, C>, C> C create(
                    B builder, Optional<String> region, AwsCredentialsProvider caller, Supplier<String> origin) {
                String name = region.orElse(ofCall);
                regions.add(name);
                return builder.region(Region.of(name))
                        .endpointOverride(URI.create((name.equals(ISSUING_REGION) ? issuer : otherRegions).url()))
                        .credentialsProvider(caller)
                        .httpClientBuilder(UrlConnectionHttpClient.builder())
                        .build();
            }
        };
        InstanceMetadataClient metadata = new InstanceMetadataClient(Map.of("AWS_EC2_METADATA_DISABLED", "true"));
        ExpiringCredentials issued = source.fetch(new CredentialFetcher(clients, metadata, Duration.ofMinutes(1)));
        assertThat(issued.credentials().accessKeyId()).startsWith("ASIA");
        return regions;
    }

    @Test
    void identityCenterIsCalledInItsOwnRegion() throws IOException {
        issuer.ssoLogin(home, "corp", EXPIRED);
        CredentialSource source = source(
                "[sso-session corp]",
                "sso_start_url = " + SignInServices.START_URL,
                "sso_region = " + ISSUING_REGION,
                "[default]",
                "region = us-west-2",
                "sso_session = corp",
                "sso_account_id = 111",
                "sso_role_name = Admin");

        assertThat(regions(source, "us-east-1")).containsExactly(ISSUING_REGION, ISSUING_REGION);
    }

    @ParameterizedTest
    @CsvSource({
        "eu-north-1, us-west-2, us-east-1, eu-north-1",
        "'', eu-north-1, us-east-1, eu-north-1",
        "not a region, eu-north-1, us-east-1, eu-north-1",
        "'', '', eu-north-1, eu-north-1",
        "'', us-west-2, eu-north-1, us-west-2 eu-north-1"
    })
    void aConsoleSignInIsRefreshedInItsOwnRegion(String ofFile, String ofProfile, String ofCall, String requests)
            throws IOException {
        Path token = issuer.login(home.resolve(".aws/login/cache"), EXPIRED);
        if (!ofFile.isEmpty()) {
            Files.writeString(
                    token,
                    "{\"signInRegion\": \"" + ofFile + "\","
                            + Files.readString(token).substring(1));
        }

        assertThat(regions(source("[default]", LOGIN, "region = " + ofProfile), ofCall))
                .containsExactly(requests.split(" ", -1));
    }

    @ParameterizedTest
    @CsvSource({"'', <html>, 69", "AccessDeniedException, {\"error\": \"INSUFFICIENT_PERMISSIONS\"}, 77"})
    void aBlockedRegionOfTheProfileMattersOnlyIfTheRegionOfTheCallFailsToo(String error, String body, int exit)
            throws IOException {
        otherRegions.fail("/v1/token", new SignInServices.Response(403, error, body));
        CredentialSource source = source("[default]", LOGIN, "region = us-west-2");
        issuer.login(home.resolve(".aws/login/cache"), EXPIRED);
        assertThat(regions(source, ISSUING_REGION)).containsExactly("us-west-2", ISSUING_REGION);

        issuer.login(home.resolve(".aws/login/cache"), EXPIRED);
        issuer.endSessions();
        assertThatThrownBy(() -> regions(source, ISSUING_REGION))
                .hasMessageNotContaining("run: aws login")
                .isInstanceOfSatisfying(
                        RollcallException.class, e -> assertThat(e.exit()).isEqualTo(exit));
    }

    @Test
    void theRegionOfASourceProfileApplies() throws IOException {
        issuer.login(home.resolve(".aws/login/cache"), EXPIRED);
        var role = (CredentialSource.Role) source(
                "[default]",
                "region = us-west-2",
                "role_arn = a",
                "source_profile = me",
                "[profile me]",
                LOGIN,
                "region = " + ISSUING_REGION);

        assertThat(regions(role.source(), "us-west-2")).containsExactly(ISSUING_REGION);
    }

    @Test
    void theRegionIsNotPartOfTheIdentityThatRecordsStore() throws IOException {
        assertThat(source("[default]", LOGIN, "region = us-west-2").identity())
                .isEqualTo("sign-in default Console[session=" + SignInServices.LOGIN_SESSION + "]");
    }
}
