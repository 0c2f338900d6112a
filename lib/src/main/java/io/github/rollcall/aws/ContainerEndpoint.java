package io.github.rollcall.aws;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RetryPolicies;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.TextFiles;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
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

    private static final RetryPolicies BACKOFF = new RetryPolicies(Duration.ofMillis(200), Duration.ofSeconds(1));
    private static final Duration RETRY_TIME = Duration.ofSeconds(3);

    private final CredentialSource.Container source;
    private final int timeoutMillis;

    ContainerEndpoint(CredentialSource.Container source, Duration timeout) {
        this.source = source;
        timeoutMillis = (int) Math.min(timeout.toMillis(), Integer.MAX_VALUE);
    }

    /** Retries transient failures with backoff for a few seconds. */
    ExpiringCredentials credentials() {
        URI url = source.url();
        if (!"https".equals(url.getScheme())
                && !LOCAL_HOST.matcher(url.getHost()).matches()) {
            throw failure(
                    ExitCode.CONFIG, "must use https, a loopback address, or the address of the ECS or EKS agent");
        }
        long start = System.nanoTime();
        for (int failures = 1; ; failures++) {
            try {
                return request();
            } catch (RollcallException e) {
                if (!e.isTransient() || System.nanoTime() - start >= RETRY_TIME.toNanos()) {
                    throw e;
                }
                try {
                    Thread.sleep(BACKOFF.delay(failures).toMillis());
                } catch (InterruptedException interrupted) {
                    Thread.currentThread().interrupt();
                    throw e;
                }
            }
        }
    }

    private ExpiringCredentials request() {
        Optional<String> token = token();
        try {
            HttpURLConnection http = (HttpURLConnection) source.url().toURL().openConnection(Proxy.NO_PROXY);
            try {
                http.setInstanceFollowRedirects(false);
                http.setConnectTimeout(timeoutMillis);
                http.setReadTimeout(timeoutMillis);
                token.ifPresent(value -> http.setRequestProperty("Authorization", value));
                return response(http);
            } finally {
                http.disconnect();
            }
        } catch (IOException e) {
            throw failure(ExitCode.UNAVAILABLE, "is unreachable: " + RollcallException.reason(e));
        }
    }

    private ExpiringCredentials response(HttpURLConnection http) throws IOException {
        int status = http.getResponseCode();
        if (status != 200) {
            boolean isRefusal = status >= 400 && status < 500 && status != 408 && status != 429;
            throw failure(isRefusal ? ExitCode.REFUSED : ExitCode.UNAVAILABLE, "returned HTTP " + status);
        }
        try (InputStream in = http.getInputStream()) {
            return ExpiringCredentials.parse(TextFiles.decode(in.readNBytes(ExpiringCredentials.LARGEST_DOCUMENT)))
                    .orElseThrow(() -> failure(ExitCode.UNAVAILABLE, "returned a malformed response"));
        }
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
                "no AWS credentials: the container credentials endpoint at "
                        + source.url().getHost() + " " + what);
    }
}
