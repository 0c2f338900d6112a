package io.github.rollcall.aws.internal.credentials;

import com.google.gson.JsonObject;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.tool.IniFile.Setting;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.services.signin.SigninClient;
import software.amazon.awssdk.services.signin.model.AccessDeniedException;
import software.amazon.awssdk.services.signin.model.AccessToken;
import software.amazon.awssdk.services.signin.model.CreateOAuth2TokenRequest;
import software.amazon.awssdk.services.signin.model.CreateOAuth2TokenResponse;
import software.amazon.awssdk.services.signin.model.CreateOAuth2TokenResponseBody;
import software.amazon.awssdk.services.signin.model.OAuth2ErrorCode;

/** Reads the credentials that {@code aws login} has stored, and refreshes them as the AWS CLI does. */
@NullMarked
record ConsoleSignIn(StsClients clients, SignInToken token, String session, Optional<Setting> profileRegion) {
    private static final Duration REFRESH_BEFORE_EXPIRY = Duration.ofMinutes(5);
    private static final Predicate<String> IS_REGION =
            Pattern.compile("[a-z0-9-]+").asMatchPredicate();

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
        CreateOAuth2TokenResponseBody fresh = redeem().tokenOutput();
        if (fresh == null || fresh.accessToken() == null || fresh.expiresIn() == null || fresh.refreshToken() == null) {
            throw AwsErrors.foreign("no token in the response");
        }
        AccessToken issued = fresh.accessToken();
        Instant expiry = Instant.now().plusSeconds(fresh.expiresIn()).truncatedTo(ChronoUnit.SECONDS);
        // An incomplete response must not replace the stored credentials.
        var _ = ExpiringCredentials.issued(
                issued.accessKeyId(), issued.secretAccessKey(), issued.sessionToken(), expiry);
        key.addProperty("accessKeyId", issued.accessKeyId());
        key.addProperty("secretAccessKey", issued.secretAccessKey());
        key.addProperty("sessionToken", issued.sessionToken());
        key.addProperty("expiresAt", expiry.toString());
        token.fields().addProperty("refreshToken", fresh.refreshToken());
        token.save();
    }

    /** A refresh token is valid only in the region of its sign-in, which not every version of the AWS CLI stores. */
    private CreateOAuth2TokenResponse redeem() {
        Optional<String> stored =
                ExpiringCredentials.field(token.fields(), "signInRegion").filter(IS_REGION);
        if (stored.isPresent() || profileRegion.isEmpty()) {
            return redeemIn(stored);
        }
        try {
            return redeemIn(profileRegion.map(Setting::value).filter(IS_REGION));
        } catch (RollcallException e) {
            // AWS_REGION or --region may have overridden the profile during the sign-in too.
            Log.of("credentials").debug("trying the region of the call: " + e.problem());
            try {
                return redeemIn(Optional.empty());
            } catch (RollcallException second) {
                throw e.isTransient() || lacksPermission(e) ? e : second;
            }
        }
    }

    private CreateOAuth2TokenResponse redeemIn(Optional<String> region) {
        CreateOAuth2TokenRequest request = RefreshRequest.of(token, session);
        return token.call(
                clients,
                SigninClient.builder(),
                region,
                signin -> signin.createOAuth2Token(request),
                refusal -> lacksPermission(refusal)
                        ? "allow signin:CreateOAuth2Token for the user or role that signed in"
                        : token.signInAgain());
    }

    private static boolean lacksPermission(RollcallException refusal) {
        return Stream.<Throwable>iterate(refusal, Objects::nonNull, Throwable::getCause)
                .anyMatch(cause -> cause instanceof AccessDeniedException denied
                        && denied.error() == OAuth2ErrorCode.INSUFFICIENT_PERMISSIONS);
    }
}
