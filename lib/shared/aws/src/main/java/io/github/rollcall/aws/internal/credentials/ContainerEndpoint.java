package io.github.rollcall.aws.internal.credentials;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.TextFiles;
import io.github.rollcall.tool.internal.Diagnosis;
import io.github.rollcall.tool.internal.HttpCall;
import io.github.rollcall.tool.internal.HttpReply;
import io.github.rollcall.tool.internal.HttpUrls;
import io.github.rollcall.tool.internal.ResponseTooLargeException;
import io.github.rollcall.tool.internal.Retry;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Requests credentials from the agent of Amazon ECS or of EKS Pod Identity. */
@NullMarked
final class ContainerEndpoint {
    /** Without TLS, only the loopback interface and the addresses of the two agents may receive the token. */
    private static final Pattern LOCAL_HOST =
            Pattern.compile("(?i)localhost|127(\\.\\d{1,3}){3}|\\[::1\\]|169\\.254\\.170\\.(2|23)|\\[fd00:ec2::23\\]");

    private static final Duration FIRST_DELAY = Duration.ofMillis(200);
    private static final Duration LONGEST_DELAY = Duration.ofSeconds(1);
    private static final Duration RETRY_TIME = Duration.ofSeconds(3);

    private final CredentialSource.Container source;
    private final Duration timeout;

    ContainerEndpoint(CredentialSource.Container source, Duration timeout) {
        this.source = source;
        this.timeout = timeout;
    }

    /** Retries transient failures with backoff for a few seconds. */
    ExpiringCredentials credentials() {
        URI url = source.url();
        if (!"https".equals(url.getScheme())
                && !LOCAL_HOST.matcher(HttpUrls.host(url)).matches()) {
            throw failure(
                    ExitCode.CONFIG, "must use https, a loopback address, or the address of the ECS or EKS agent");
        }
        return Retry.withBackoff(FIRST_DELAY, LONGEST_DELAY).within(RETRY_TIME).get(this::request);
    }

    private ExpiringCredentials request() {
        HttpCall call = HttpCall.get(source.url(), timeout).sizeLimit(ExpiringCredentials.LARGEST_DOCUMENT);
        token().ifPresent(value -> call.header("Authorization", value));
        try {
            return credentialsIn(call.send());
        } catch (ResponseTooLargeException e) {
            throw failure(ExitCode.UNAVAILABLE, "returned a malformed response");
        } catch (IOException e) {
            throw Diagnosis.noConnection(
                    failure(ExitCode.UNAVAILABLE, "is unreachable: " + RollcallException.reason(e)));
        }
    }

    private ExpiringCredentials credentialsIn(HttpReply reply) {
        int status = reply.status();
        if (status != 200) {
            boolean isRefusal = status >= 400 && status < 500 && status != 408 && status != 429;
            throw failure(isRefusal ? ExitCode.REFUSED : ExitCode.UNAVAILABLE, "returned HTTP " + status);
        }
        return ExpiringCredentials.parse(
                TextFiles.decode(reply.bytes()),
                problem -> failure(ExitCode.UNAVAILABLE, "returned a malformed response: " + problem));
    }

    private Optional<String> token() {
        Optional<String> token = source.tokenFile()
                .map(file -> {
                    try {
                        return TextFiles.read(file, ExpiringCredentials.LARGEST_DOCUMENT)
                                .strip();
                    } catch (IOException e) {
                        throw RollcallException.of(
                                ExitCode.CONFIG, "cannot read AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE", e);
                    }
                })
                .or(source::token);
        if (!ExpiringCredentials.isHeaderValue(token.orElse(""))) {
            throw failure(ExitCode.CONFIG, "has an authorization token with a line break or another invalid character");
        }
        return token;
    }

    /** The message leaves out the path of the URL, which is the secret that selects an ECS task's credentials. */
    private RollcallException failure(int exit, String what) {
        return new RollcallException(
                exit,
                "no AWS credentials: the container credentials endpoint at " + HttpUrls.host(source.url()) + " "
                        + what);
    }
}
