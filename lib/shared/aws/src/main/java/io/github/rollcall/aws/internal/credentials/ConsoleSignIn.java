package io.github.rollcall.aws.internal.credentials;

import com.google.gson.JsonObject;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.services.signin.SigninClient;
import software.amazon.awssdk.services.signin.internal.DpopAuthPlugin;
import software.amazon.awssdk.services.signin.model.AccessToken;
import software.amazon.awssdk.services.signin.model.CreateOAuth2TokenRequest;
import software.amazon.awssdk.services.signin.model.CreateOAuth2TokenResponseBody;

/** Reads the credentials that {@code aws login} has stored, and refreshes them as the AWS CLI does. */
@NullMarked
record ConsoleSignIn(StsClients clients, SignInToken token) {
    private static final Duration REFRESH_BEFORE_EXPIRY = Duration.ofMinutes(5);

    ExpiringCredentials credentials() {
        if (!(token.fields().get("accessToken") instanceof JsonObject key)) {
            throw token.malformed("accessToken");
        }
        if (!token.time(key, "expiresAt").isAfter(Instant.now().plus(REFRESH_BEFORE_EXPIRY))) {
            try {
                refresh(key);
            } catch (RollcallException e) {
                if (!e.isTransient() || !token.time(key, "expiresAt").isAfter(Instant.now())) {
                    throw e;
                }
                Log.of("credentials").debug("using the current key until it expires: " + e.problem());
            }
        }
        return ExpiringCredentials.key(
                        token.text(key, "accessKeyId"),
                        token.text(key, "secretAccessKey"),
                        Optional.of(token.text(key, "sessionToken")))
                .map(credentials -> new ExpiringCredentials(credentials, token.time(key, "expiresAt")))
                .orElseThrow(() -> token.malformed("accessToken"));
    }

    private void refresh(JsonObject key) {
        CreateOAuth2TokenRequest request = request();
        CreateOAuth2TokenResponseBody fresh = token.call(
                        clients, SigninClient.builder(), Optional.empty(), signin -> signin.createOAuth2Token(request))
                .tokenOutput();
        if (fresh == null || fresh.accessToken() == null || fresh.expiresIn() == null || fresh.refreshToken() == null) {
            throw AwsErrors.foreign("no token in the response");
        }
        AccessToken issued = fresh.accessToken();
        Instant expiry = Instant.now().plusSeconds(fresh.expiresIn()).truncatedTo(ChronoUnit.SECONDS);
        // An incomplete response must not replace the stored credentials.
        var unused = ExpiringCredentials.issued(
                issued.accessKeyId(), issued.secretAccessKey(), issued.sessionToken(), expiry);
        key.addProperty("accessKeyId", issued.accessKeyId());
        key.addProperty("secretAccessKey", issued.secretAccessKey());
        key.addProperty("sessionToken", issued.sessionToken());
        key.addProperty("expiresAt", expiry.toString());
        token.fields().addProperty("refreshToken", fresh.refreshToken());
        token.save();
    }

    /** The plugin signs the request with the private key of the sign-in, which the service requires. */
    private CreateOAuth2TokenRequest request() {
        JsonObject fields = token.fields();
        DpopAuthPlugin proof;
        try {
            proof = DpopAuthPlugin.create(token.text(fields, "dpopKey"));
        } catch (RuntimeException e) {
            throw token.malformed("dpopKey");
        }
        return CreateOAuth2TokenRequest.builder()
                .tokenInput(input -> input.grantType("refresh_token")
                        .clientId(token.text(fields, "clientId"))
                        .refreshToken(token.text(fields, "refreshToken")))
                .overrideConfiguration(overrides -> overrides.addPlugin(proof))
                .build();
    }
}
