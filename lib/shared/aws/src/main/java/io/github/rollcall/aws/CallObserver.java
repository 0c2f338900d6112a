package io.github.rollcall.aws;

import io.github.rollcall.aws.internal.credentials.CredentialCache;
import io.github.rollcall.tool.Log;
import java.net.URI;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.core.interceptor.SdkExecutionAttribute;
import software.amazon.awssdk.http.SdkHttpRequest;

/** Counts attempts, records the endpoint and the credentials of a failed call, and discards rejected credentials. */
@NullMarked
final class CallObserver implements ExecutionInterceptor {
    private static final Set<String> UNKNOWN_KEY =
            Set.of("InvalidClientTokenId", "UnrecognizedClientException", "InvalidAccessKeyId");

    private final ConcurrentMap<String, LongAdder> calls;
    private final Supplier<String> origin;
    private final Optional<CredentialCache> cache;

    /**
     * Creates an observer for one client.
     *
     * @param cache the cache that supplies the client's credentials, or empty if they have another source
     */
    CallObserver(ConcurrentMap<String, LongAdder> calls, Supplier<String> origin, Optional<CredentialCache> cache) {
        this.calls = calls;
        this.origin = origin;
        this.cache = cache;
    }

    @Override
    public void afterTransmission(Context.AfterTransmission context, ExecutionAttributes attributes) {
        responded(
                attributes.getAttribute(SdkExecutionAttribute.OPERATION_NAME),
                context.httpResponse().statusCode());
    }

    /** Counts an attempt that has received a response. */
    void responded(String operation, int status) {
        calls.computeIfAbsent(operation + " " + status, key -> new LongAdder()).increment();
        Log.of("aws").debug("called", "operation", operation, "status", status);
    }

    @Override
    public void onExecutionFailure(Context.FailedExecution context, ExecutionAttributes attributes) {
        failed(context.exception(), context.httpRequest().map(SdkHttpRequest::getUri), accessKeyId(context));
    }

    /** Adds the endpoint and the source of the credentials to the error, and discards the credentials if AWS has rejected them. */
    void failed(Throwable error, Optional<URI> endpoint, String accessKeyId) {
        endpoint.ifPresent(url -> error.addSuppressed(new AwsErrors.SentTo(url)));
        error.addSuppressed(new AwsErrors.SignedWith(origin.get()));
        if (cache.isEmpty() || !AwsErrors.isAboutCredentials(error)) {
            return;
        }
        if (UNKNOWN_KEY.contains(AwsErrors.code(error)) && cache.get().replaceUnknownKey(accessKeyId)) {
            error.addSuppressed(new AwsErrors.CredentialsReplaced());
        } else {
            cache.get().invalidate();
        }
    }

    /** The key is read from the request, because another thread may have replaced the cached credentials since. */
    private static String accessKeyId(Context.FailedExecution context) {
        Matcher signature = Pattern.compile("Credential=([^/]+)/")
                .matcher(context.httpRequest()
                        .flatMap(request -> request.firstMatchingHeader("Authorization"))
                        .orElse(""));
        return signature.find() ? signature.group(1) : "";
    }
}
