package io.github.rollcall.aws.internal.credentials;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.services.signin.SigninClient;
import software.amazon.awssdk.services.signin.auth.LoginCredentialsProvider;
import software.amazon.awssdk.services.signin.model.CreateOAuth2TokenRequest;
import software.amazon.awssdk.services.signin.model.CreateOAuth2TokenResponse;

/**
 * Obtains the request that refreshes a console sign-in. The request must prove that the caller has the sign-in's private key, and
 * the SDK's provider is the only public API that prepares this proof.
 *
 * <p>The provider gets this class as its client, and never receives a response. Otherwise it would replace the token file, which
 * changes the file's owner and drops fields that the AWS CLI has stored, such as the region.
 */
@NullMarked
final class RefreshRequest implements SigninClient {
    /** This exceeds the lifetime of any key, so the provider always refreshes. */
    private static final Duration ALWAYS = Duration.ofDays(1);

    private Optional<CreateOAuth2TokenRequest> received = Optional.empty();

    private RefreshRequest() {}

    /** Returns the request for the sign-in of a {@code login_session}. It can be sent with any client. */
    static CreateOAuth2TokenRequest of(SignInToken token, String session) {
        RefreshRequest client = new RefreshRequest();
        LoginCredentialsProvider.Builder settings = LoginCredentialsProvider.builder();
        settings.signinClient(client)
                .loginSession(session)
                .tokenCacheLocation(token.folder())
                .prefetchTime(ALWAYS);
        try (LoginCredentialsProvider provider = settings.build()) {
            provider.resolveCredentials();
        } catch (RuntimeException _) {
            // The provider fails in any case. If it has rejected the file, its message could quote a secret.
        }
        return client.received.orElseThrow(() -> token.malformed("clientId, refreshToken, accountId or dpopKey"));
    }

    @Override
    public CreateOAuth2TokenResponse createOAuth2Token(CreateOAuth2TokenRequest request) {
        received = Optional.of(request);
        throw new CancellationException();
    }

    @Override
    public String serviceName() {
        return SERVICE_NAME;
    }

    @Override
    public void close() {}
}
