package io.github.rollcall.aws.internal.credentials;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.TextFiles;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.model.Credentials;

/**
 * Assumes roles through AWS STS, with the same timeout, retries, proxy and endpoint settings as every other call. This
 * is the only class that needs the SDK's {@code sts} module.
 */
@NullMarked
final class RoleAssumer {
    /** STS reports these refusals with HTTP 400, which otherwise means an invalid request. */
    private static final Set<String> REFUSALS = Set.of("InvalidIdentityToken", "IDPRejectedClaim");

    private final StsClients clients;

    RoleAssumer(StsClients clients) {
        this.clients = clients;
    }

    ExpiringCredentials assume(CredentialSource.Role role, AwsCredentials caller) {
        return call(
                role.arn(),
                () -> caller,
                role.source().origin(),
                sts -> sts.assumeRole(request -> request.roleArn(role.arn())
                                .roleSessionName(sessionName(role.sessionName()))
                                .externalId(role.externalId().orElse(null))
                                .durationSeconds(role.seconds().orElse(null)))
                        .credentials());
    }

    ExpiringCredentials assume(CredentialSource.WebIdentity role) {
        String token;
        try {
            // The file is replaced before the token expires, so it is read each time.
            token = TextFiles.read(role.tokenFile(), ExpiringCredentials.LARGEST_DOCUMENT)
                    .strip();
        } catch (IOException e) {
            throw RollcallException.of(ExitCode.CONFIG, "cannot read the web identity token", e);
        }
        return call(
                role.arn(),
                AnonymousCredentialsProvider.create(),
                "the web identity token in " + role.tokenFile(),
                sts -> sts.assumeRoleWithWebIdentity(request -> request.roleArn(role.arn())
                                .roleSessionName(sessionName(role.sessionName()))
                                .webIdentityToken(token))
                        .credentials());
    }

    private ExpiringCredentials call(
            String arn,
            AwsCredentialsProvider caller,
            String origin,
            Function<StsClient, @Nullable Credentials> operation) {
        try (StsClient sts = clients.create(StsClient.builder(), Optional.empty(), caller, () -> origin)) {
            return convert(AwsErrors.translate(() -> operation.apply(sts)));
        } catch (RollcallException e) {
            throw RollcallException.withRemedy(
                    exit(e), "cannot assume the role " + arn + ": " + e.problem(), e.remedy(), e);
        }
    }

    private static ExpiringCredentials convert(@Nullable Credentials issued) {
        if (issued == null) {
            throw AwsErrors.foreign("no credentials in the response");
        }
        return ExpiringCredentials.issued(
                issued.accessKeyId(), issued.secretAccessKey(), issued.sessionToken(), issued.expiration());
    }

    private static int exit(RollcallException failure) {
        String code = AwsErrors.code(failure);
        if (code.equals("IDPCommunicationError")) {
            return ExitCode.UNAVAILABLE;
        }
        return REFUSALS.contains(code) ? ExitCode.REFUSED : failure.exit();
    }

    /** The default is the SDK's, because a trust policy may have a condition on the name. */
    private static String sessionName(Optional<String> configured) {
        return configured.orElseGet(() -> "aws-sdk-java-" + System.currentTimeMillis());
    }
}
