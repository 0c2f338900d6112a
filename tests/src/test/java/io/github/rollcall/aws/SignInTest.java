package io.github.rollcall.aws;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.SignInServices;
import io.github.rollcall.harness.SignInServices.Response;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses the sign-ins of {@code aws sso login} and {@code aws login}. */
class SignInTest extends SignInScene {
    private String assertFails(InProcess probe, int exit, String... messages) {
        InProcess.Run run = probe.run();
        assertThat(run.exit()).as("%s", run).isEqualTo(exit);
        assertThat(run.err()).contains(messages).doesNotContain(SignInServices.SECRET);
        assertThat(calls).isEmpty();
        return run.err();
    }

    @ParameterizedTest
    @CsvSource({
        "session, ASIA111Admin, 1",
        "legacy, ASIA111Admin, 1",
        "chained, ASIAdeploy, 1",
        "console, ASIACONSOLE, 0"
    })
    void aValidSignInIsUsedAndNotChanged(String profile, String key, int requests) throws IOException {
        Path token = signIn(profile, VALID);
        String before = Files.readString(token);

        assertThat(keyOf(as(profile))).isEqualTo(key);
        assertThat(services.paths()).hasSize(requests);
        assertThat(token).hasContent(before);
    }

    @ParameterizedTest
    @CsvSource({
        "session, /token, 14, startUrl",
        "session, /token, -600, startUrl",
        "console, /v1/token, 4, idToken",
        "console, /v1/token, -600, idToken"
    })
    void aTokenIsRefreshedOnceAndKeepsItsOtherFields(String profile, String path, int minutes, String field)
            throws IOException {
        Path token = signIn(profile, Duration.ofMinutes(minutes));

        assertThat(keyOf(as(profile))).isEqualTo(keyOf(as(profile))).startsWith("ASIA");
        assertThat(services.paths()).containsOnlyOnce(path);
        assertThat(token).content().contains(field);
        assertThat(Files.getPosixFilePermissions(token)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @ParameterizedTest
    @CsvSource({
        "session, aws sso login --profile session",
        "legacy, aws sso login --profile legacy",
        "chained, aws sso login --profile session",
        "console, aws login --profile console"
    })
    void aSignInThatHasEndedNamesTheCommandAndIsNeverReplaced(String profile, String command) throws IOException {
        assertFails(as(profile), 77, "not signed in", command);

        Path token = signIn(profile, EXPIRED);
        services.endSessions();
        assertFails(as(profile), 77, command);

        for (String content :
                new String[] {"", "[]", "{\"accessToken\": 1, \"expiresAt\": \"" + SignInServices.SECRET + "\"}"}) {
            Files.writeString(token, content);
            assertFails(as(profile), 77, "has no valid", command);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "legacy, 401, UnauthorizedException, '', run: aws sso login",
        "session, 403, ForbiddenException, '', Admin",
        "session, 404, ResourceNotFoundException, '', sso_role_name",
        "session, 400, InvalidRequestException, '', sso_account_id",
        "console, 403, AccessDeniedException, TOKEN_EXPIRED, run: aws login",
        "console, 403, AccessDeniedException, USER_CREDENTIALS_CHANGED, run: aws login",
        "console, 403, AccessDeniedException, INSUFFICIENT_PERMISSIONS, signin:CreateOAuth2Token"
    })
    void aRefusalAdvisesASignInOnlyIfThatCanHelp(String profile, int status, String code, String error, String remedy)
            throws IOException {
        boolean isConsole = profile.equals("console");
        signIn(profile, isConsole ? EXPIRED : VALID);
        services.fail(
                isConsole ? "/v1/token" : "/federation/credentials",
                new Response(status, code, "{\"message\": \"No access\", \"error\": \"" + error + "\"}"));

        String err = assertFails(as(profile), 77, "No access", remedy);

        assertThat(err.contains("login --profile")).as(err).isEqualTo(remedy.startsWith("run:"));
    }

    @Test
    void aTokenThatCannotBeRefreshedIsUsedUntilItExpires() throws IOException {
        services.fail("/token", new Response(401, "InvalidClientException", "{}"));
        signIn("session", EXPIRED);
        assertFails(as("session"), 77, "InvalidClientException", "aws sso login");

        signIn("session", Duration.ofMinutes(10));
        assertThat(keyOf(as("session"))).isEqualTo(ROLE_KEY);
    }

    @ParameterizedTest
    @CsvSource({"session, /token", "session, /federation/credentials", "console, /v1/token"})
    void anOutageIsTemporaryAndDoesNotDamageTheToken(String profile, String path) throws IOException {
        Path token = signIn(profile, path.endsWith("token") ? EXPIRED : VALID);
        String before = Files.readString(token);
        InProcess probe = as(profile).args("--aws-retries", "0");

        services.fail(path, new Response(500, "InternalServerException", "{}"));
        assertFails(probe, 69, "server error");
        services.fail(path, new Response(429, "TooManyRequestsException", "{}"));
        assertFails(probe, 75, "throttled");
        for (Response foreign : new Response[] {
            new Response(200, "", "<html>"), new Response(200, "", "{}"), new Response(403, "", "<html>")
        }) {
            services.fail(path, foreign);
            assertFails(probe, 69, "not from AWS");
        }
        assertThat(services.paths()).hasSize(5);
        assertThat(token).hasContent(before);
    }

    @ParameterizedTest
    @CsvSource({"session, /token /federation/credentials", "console, /v1/token"})
    void theCallsGoThroughTheProxy(String profile, String paths) throws IOException {
        signIn(profile, EXPIRED);
        // The stand-in also accepts the requests for a proxy, and rejects a proof for another URL.
        InProcess probe = as(profile).env("http_proxy", services.url()).env("no_proxy", "127.0.0.1");
        for (String variable : services.variables().keySet()) {
            probe = probe.env(variable, "http://localhost:9");
        }

        assertThat(probe.run().exit()).isEqualTo(profile.equals("console") ? 77 : 0);
        assertThat(services.paths()).containsExactly(paths.split(" ", -1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"session", "console"})
    void aToolThatLosesTheRaceForARefreshUsesTheWinnersToken(String profile) throws IOException {
        signIn(profile, EXPIRED);
        services.beforeNextRequest(() -> {
            services.endSessions();
            try {
                signIn(profile, VALID);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });

        assertThat(keyOf(as(profile))).startsWith("ASIA");
    }

    @Test
    void aThrottledRefreshIsTemporaryAndKeepsAValidKey() throws IOException {
        services.fail("/token", new Response(400, "SlowDownException", "{}"));
        signIn("session", EXPIRED);
        assertFails(as("session").args("--aws-retries", "0"), 75, "throttled");

        services.fail("/v1/token", new Response(429, "TooManyRequestsException", "{}"));
        signIn("console", Duration.ofMinutes(4));
        assertThat(keyOf(as("console").args("--aws-retries", "0"))).isEqualTo(SignInServices.CONSOLE_KEY);
    }

    @Test
    void otherFormsOfTheFilesAreRead() throws IOException {
        Path token = signIn("legacy", VALID);
        Files.writeString(token, Files.readString(token).replace("Z\"", "UTC\""));
        assertThat(keyOf(as("legacy"))).isEqualTo(ROLE_KEY);

        services.login(home.resolve("elsewhere"), VALID);
        assertThat(keyOf(as("console").env("AWS_LOGIN_CACHE_DIRECTORY", "$HOME/elsewhere")))
                .isEqualTo(SignInServices.CONSOLE_KEY);

        services.ssoLogin(home, "my corp", VALID);
        write(
                ".aws/config",
                "[sso-session 'my corp']|" + PORTAL + "[profile my work]|sso_session = my corp|" + PORTAL + SSO);
        assertThat(keyOf(as("my work"))).isEqualTo(ROLE_KEY);
        services.endSessions();
        assertThat(as("my work").run().err()).contains("aws sso login --profile 'my work'");
    }

    @ParameterizedTest
    @ValueSource(strings = {"sso_session = corp|", PORTAL})
    void aProfileWithoutARoleStillUsesItsOtherCredentials(String settings) throws IOException {
        write(
                ".aws/config",
                config + "[profile p]|" + settings + "credential_process = cat "
                        + write("keys", document("AKIAPROCESS")));
        assertThat(keyOf(as("p"))).isEqualTo("AKIAPROCESS");

        write(".aws/credentials", "[p]|" + keys("AKIAFILE"));
        assertThat(keyOf(as("p"))).isEqualTo("AKIAFILE");
        assertThat(services.paths()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "sso_session = gone|" + SSO + ", [sso-session NAME]",
        "sso_session = corp|sso_account_id = 1, has no sso_role_name",
        "sso_session = corp|sso_region = us-west-2|" + SSO + ", has another sso_region",
        SSO + ", has no sso_start_url"
    })
    void anIncompleteProfileIsNamed(String settings, String message) throws IOException {
        write(".aws/config", config + "[profile p]|" + settings);

        assertFails(as("p"), 77, message);
    }

    @Test
    void theRemedyForMfaKeepsTheSelectedRole() throws IOException {
        write(".aws/config", config + "mfa_serial = m|[profile p]|role_arn = a|source_profile = chained");

        assertFails(
                as("p"),
                78,
                "has a region and 'credential_process = aws configure export-credentials --profile p --format process'");
    }

    @ParameterizedTest
    @CsvSource({"session, /token", "console, /v1/token"})
    void aRotatedRefreshTokenIsSavedForTheNextRefresh(String profile, String path) throws IOException {
        Path token = signIn(profile, EXPIRED);
        String key = keyOf(as(profile));
        Files.writeString(token, Files.readString(token).replaceAll("(\"expiresAt\":\")[^\"]+", "$1" + Instant.EPOCH));

        assertThat(keyOf(as(profile))).isEqualTo(key);
        assertThat(services.paths()).filteredOn(path::equals).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"session", "console"})
    void theFileStaysValidIfALongerTokenIsStoredDuringARefresh(String profile) throws IOException {
        Path token = signIn(profile, EXPIRED);
        Files.setPosixFilePermissions(token, PosixFilePermissions.fromString("rw-r-----"));
        Map<String, Object> before = Files.readAttributes(token, "unix:uid,gid,mode");
        String longer = Files.readString(token).replace(SignInServices.SECRET, SignInServices.SECRET.repeat(9));
        services.beforeNextRequest(() -> {
            try {
                Files.writeString(token, longer);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });

        assertThat(keyOf(as(profile))).isEqualTo(keyOf(as(profile)));
        assertThat(Files.readAttributes(token, "unix:uid,gid,mode")).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'team'"'"'s sandbox' | team's sandbox
            'team'\\''s sandbox' | team's sandbox
            team\\'s\\ sandbox   | team's sandbox
            "team's sandbox"     | team's sandbox
            team's sandbox       | team's sandbox
            "a \\"b\\" \\c"      | a "b" \\c
            corp\\me             | corp\\me
            """)
    void aHeaderCanBeQuotedAsForAShell(String header, String name) throws IOException {
        services.ssoLogin(home, name, VALID);
        write(
                ".aws/config",
                "[sso-session " + header + "]|" + PORTAL + "[profile " + header + "]|sso_session = " + name + "|"
                        + SSO);

        assertThat(keyOf(as(name))).isEqualTo(ROLE_KEY);
    }

    @Test
    void aProcessThatFailsWithAnUnquotedNameGetsAdviceThatWorks() throws IOException {
        Path keys = write("R&D/Operator", document("AKIAPROCESS"));
        write(
                ".aws/config",
                "[profile bare]|credential_process = cat " + keys + "|[profile quoted]|credential_process = cat '"
                        + keys + "'|[profile broken]|credential_process = false '" + keys + "'");

        assertThat(assertFails(as("bare"), 77, "in single quotes")).doesNotContain("Operator");
        assertThat(assertFails(as("broken"), 77, "run it in a shell")).doesNotContain("quotes");
        assertThat(keyOf(as("quoted"))).isEqualTo("AKIAPROCESS");
    }

    @Test
    void aMissingProfileIsNamedIfThereIsNoRegion() {
        InProcess probe = probe().env("AWS_ACCESS_KEY_ID", "AKIAVARIABLE").env("AWS_SECRET_ACCESS_KEY", SECRET);
        assertThat(keyOf(probe.env("AWS_PROFILE", "prdo"))).isEqualTo("AKIAVARIABLE");
        calls.clear();
        metadata.close();

        assertFails(probe.args("--profile", "prdo"), 69, "prdo", "no profile of that name");
        // These keys need no profile, so a daemon must keep waiting for the metadata service.
        assertFails(probe.env("AWS_PROFILE", "prdo"), 69, "prdo", "no profile of that name");
        assertThat(assertFails(probe.args("--profile", "session"), 69, "metadata"))
                .doesNotContain("no profile of that name");
    }
}
