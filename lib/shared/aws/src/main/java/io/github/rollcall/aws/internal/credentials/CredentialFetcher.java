package io.github.rollcall.aws.internal.credentials;

import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Tool;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.auth.credentials.AwsCredentials;

/**
 * Obtains credentials from a source. Each method throws {@link RollcallException} with {@link ExitCode#REFUSED} if the
 * source refuses, and with a transient exit code if it is throttled or unreachable. Instances are thread-safe.
 */
@NullMarked
public final class CredentialFetcher {
    private static final String ROLES = "iam/security-credentials/";
    private static final String ADVICE =
            "give the instance a role, or set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or a profile";

    private final StsClients clients;
    private final InstanceMetadataClient metadata;
    private final Duration timeout;

    public CredentialFetcher(StsClients clients, InstanceMetadataClient metadata, Duration timeout) {
        this.clients = clients;
        this.metadata = metadata;
        this.timeout = timeout;
    }

    ExpiringCredentials assume(CredentialSource.Role role) {
        AwsCredentials caller = role.source().fetch(this).credentials();
        return new RoleAssumer(clients).assume(role, caller);
    }

    ExpiringCredentials assume(CredentialSource.WebIdentity role) {
        return new RoleAssumer(clients).assume(role);
    }

    ExpiringCredentials run(CredentialSource.Command command) {
        return new CredentialProcess(command, timeout).run();
    }

    ExpiringCredentials request(CredentialSource.Container container) {
        return new ContainerEndpoint(container, timeout).credentials();
    }

    ExpiringCredentials signIn(CredentialSource.SignIn source) {
        try {
            SignInToken token = new SignInToken(source);
            try {
                return signIn(source, token);
            } catch (RollcallException e) {
                // A refresh token works only once, and another process may just have used it and stored the next one.
                SignInToken current = e.exit() == ExitCode.REFUSED ? new SignInToken(source) : token;
                if (current.fields().equals(token.fields())) {
                    throw e;
                }
                return signIn(source, current);
            }
        } catch (NoClassDefFoundError e) {
            throw RollcallException.withRemedy(
                    ExitCode.REFUSED,
                    "no AWS credentials: cannot sign in with profile " + Printable.quote(source.profile())
                            + ", because this program lacks the SDK's modules sso, ssooidc and signin",
                    "add '//DEPS io.github.rollcall:rollcall-aws:" + Tool.version() + "' to the script, or "
                            + source.alternative(),
                    e);
        }
    }

    private ExpiringCredentials signIn(CredentialSource.SignIn source, SignInToken token) {
        return switch (source.method()) {
            case CredentialSource.SignIn.IdentityCenter role ->
                new IdentityCenterSignIn(clients, token, role).credentials();
            case CredentialSource.SignIn.Console(String session) ->
                new ConsoleSignIn(clients, token, session, source.region()).credentials();
        };
    }

    ExpiringCredentials instanceRole() {
        if (metadata.isDisabled()) {
            throw noInstanceRole(ExitCode.REFUSED, "AWS_EC2_METADATA_DISABLED is true");
        }
        String role = metadata(ROLES)
                .flatMap(names -> names.lines().findFirst())
                .orElseThrow(() -> noInstanceRole(ExitCode.REFUSED, "this instance has no role"));
        if (!role.matches("[\\w+=,.@-]{1,128}")) {
            throw noInstanceRole(ExitCode.UNAVAILABLE, "the metadata service returned a malformed role name");
        }
        String document = metadata(ROLES + role).orElse("");
        if (document.contains("\"AssumeRoleUnauthorizedAccess\"")) {
            throw noInstanceRole(ExitCode.REFUSED, "EC2 may not assume the role " + role + "; check its trust policy");
        }
        return ExpiringCredentials.parse(
                document,
                problem -> noInstanceRole(
                        ExitCode.UNAVAILABLE,
                        "the metadata service returned no credentials for the role " + role + ": " + problem));
    }

    private Optional<String> metadata(String path) {
        try {
            return metadata.readWithRetries(path);
        } catch (RollcallException e) {
            // The client's advice about --instance-id does not apply to credentials, but that about the hop limit does.
            throw RollcallException.withRemedy(e.exit(), "no AWS credentials: " + e.problem(), ADVICE, e);
        }
    }

    private static RollcallException noInstanceRole(int exit, String reason) {
        return RollcallException.withRemedy(exit, "no AWS credentials: " + reason, ADVICE, null);
    }
}
