package io.github.rollcall.aws.internal.credentials;

import com.google.gson.JsonObject;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.services.sso.SsoClient;
import software.amazon.awssdk.services.sso.model.RoleCredentials;
import software.amazon.awssdk.services.ssooidc.SsoOidcClient;
import software.amazon.awssdk.services.ssooidc.model.CreateTokenResponse;

/** Obtains the credentials of a role with the token of {@code aws sso login}, and refreshes that token as the AWS CLI does. */
@NullMarked
record IdentityCenterSignIn(StsClients clients, SignInToken token, CredentialSource.SignIn.IdentityCenter role) {
    private static final Duration REFRESH_BEFORE_EXPIRY = Duration.ofMinutes(15);

    ExpiringCredentials credentials() {
        if (expiresWithin(REFRESH_BEFORE_EXPIRY) && canRefresh()) {
            try {
                refresh();
            } catch (RollcallException e) {
                if (expiresWithin(Duration.ZERO)) {
                    throw e;
                }
                Log.of("credentials").debug("using the current token until it expires: " + e.problem());
            }
        }
        if (expiresWithin(Duration.ZERO)) {
            throw token.ended("the sign-in has expired", null);
        }
        String accessToken = token.text(token.fields(), "accessToken");
        RoleCredentials issued = token.call(
                        clients,
                        SsoClient.builder(),
                        Optional.of(role.region()),
                        sso -> sso.getRoleCredentials(request -> request.accountId(role.account())
                                .roleName(role.role())
                                .accessToken(accessToken)),
                        this::remedy)
                .roleCredentials();
        if (issued == null || issued.expiration() == null) {
            throw AwsErrors.foreign("no credentials in the response");
        }
        return ExpiringCredentials.issued(
                issued.accessKeyId(),
                issued.secretAccessKey(),
                issued.sessionToken(),
                Instant.ofEpochMilli(issued.expiration()));
    }

    /** The portal rejects a token with {@code UnauthorizedException}. Its other refusals are about the role. */
    private String remedy(RollcallException refusal) {
        return AwsErrors.code(refusal).equals("UnauthorizedException")
                ? token.signInAgain()
                : "check sso_role_name and sso_account_id, or ask an administrator to assign you the role "
                        + Printable.quote(role.role()) + " in account " + Printable.quote(role.account());
    }

    private boolean expiresWithin(Duration time) {
        return !token.time(token.fields(), "expiresAt").isAfter(Instant.now().plus(time));
    }

    private boolean canRefresh() {
        JsonObject fields = token.fields();
        return role.isRefreshable()
                && Stream.of("refreshToken", "clientId", "clientSecret", "registrationExpiresAt")
                        .allMatch(
                                name -> ExpiringCredentials.field(fields, name).isPresent())
                && token.time(fields, "registrationExpiresAt").isAfter(Instant.now());
    }

    private void refresh() {
        JsonObject fields = token.fields();
        CreateTokenResponse fresh = token.call(
                clients,
                SsoOidcClient.builder(),
                Optional.of(role.region()),
                oidc -> oidc.createToken(request -> request.grantType("refresh_token")
                        .clientId(token.text(fields, "clientId"))
                        .clientSecret(token.text(fields, "clientSecret"))
                        .refreshToken(token.text(fields, "refreshToken"))),
                refusal -> token.signInAgain());
        if (fresh.accessToken() == null || fresh.expiresIn() == null) {
            throw AwsErrors.foreign("no token in the response");
        }
        Instant expiry = Instant.now().plusSeconds(fresh.expiresIn()).truncatedTo(ChronoUnit.SECONDS);
        fields.addProperty("accessToken", fresh.accessToken());
        fields.addProperty("expiresAt", expiry.toString());
        if (fresh.refreshToken() != null) {
            fields.addProperty("refreshToken", fresh.refreshToken());
        }
        token.save();
    }
}
