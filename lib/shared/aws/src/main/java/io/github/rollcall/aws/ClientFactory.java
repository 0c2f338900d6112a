package io.github.rollcall.aws;

import io.github.rollcall.aws.internal.BuilderSettings;
import io.github.rollcall.aws.internal.credentials.AwsConfiguration;
import io.github.rollcall.aws.internal.credentials.AwsEnvironment;
import io.github.rollcall.aws.internal.credentials.AwsFiles;
import io.github.rollcall.aws.internal.credentials.SdkProfileGuard;
import io.github.rollcall.aws.internal.credentials.StandardEndpoints;
import io.github.rollcall.tool.internal.HeapLimit;
import io.github.rollcall.tool.internal.TlsSockets;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.client.builder.AwsSyncClientBuilder;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.client.config.ClientOverrideConfiguration;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.SdkHttpConfigurationOption;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.retries.api.RetryStrategy;
import software.amazon.awssdk.utils.AttributeMap;

/** Builds SDK clients with the configured endpoint, proxy, timeout and retries. Instances are immutable. */
@NullMarked
final class ClientFactory {
    /** STS responds with one of these codes and HTTP 400 if it cannot reach the identity provider or fetch its keys. */
    private static final Set<String> TOKEN_ERRORS = Set.of("IDPCommunicationError", "InvalidIdentityToken");

    /** An attempt may take this much longer than the timeout. An instance without CPU credits needs seconds for TLS. */
    private static final Duration OWN_WORK = Duration.ofSeconds(10);

    /**
     * Assembling a large object takes S3 longer than a usual call, and repeating that request fails if the first one has succeeded.
     * This is the read timeout of the AWS CLI.
     */
    private static final int MULTIPART_READ_MILLIS = 60_000;

    /** An attempt is aborted if it cannot send any of its body for this long, or for the timeout if that is longer. */
    private static final Duration STALL_LIMIT = Duration.ofSeconds(60);

    private final AwsClients.Settings settings;
    private final AwsConfiguration configuration;
    private final ProxyVariables proxies;

    ClientFactory(AwsClients.Settings settings, AwsConfiguration configuration, ProxyVariables proxies) {
        this.settings = settings;
        this.configuration = configuration;
        this.proxies = proxies;
    }

    /** Builds a client for the calls of a tool. */
    <B extends AwsClientBuilder<B, C> & AwsSyncClientBuilder<B, C>, C> C create(
            B builder, String region, AwsCredentialsProvider credentials, List<ExecutionInterceptor> interceptors) {
        return build(builder, region, endpoint(service(builder), region), credentials, interceptors);
    }

    /** Builds a client that obtains credentials. As in the AWS CLI, {@code --endpoint-url} does not redirect its calls. */
    <B extends AwsClientBuilder<B, C> & AwsSyncClientBuilder<B, C>, C> C createForCredentials(
            B builder, String region, AwsCredentialsProvider caller, ExecutionInterceptor observer) {
        return build(
                builder,
                region,
                configuration.endpoint(service(builder), region),
                caller,
                List.of(new AnswerCheck(), observer));
    }

    /** Returns the endpoint that an SDK client for EC2 would use. */
    URI ec2Endpoint(String region) {
        return endpoint("Ec2", region).orElseGet(() -> {
            boolean isDualStack = configuration.usesDualStack() || configuration.needsDualStack("Ec2", region);
            // GovCloud's standard endpoint has FIPS, but its dual-stack endpoint has a separate name for FIPS.
            boolean hasFipsName = configuration.usesFips() && (isDualStack || !region.startsWith("us-gov-"));
            String name = hasFipsName ? "ec2-fips" : "ec2";
            String host =
                    isDualStack ? StandardEndpoints.dualStackHost(name, region) : StandardEndpoints.host(name, region);
            return URI.create("https://" + host + "/");
        });
    }

    private Optional<URI> endpoint(String service, String region) {
        return Optional.ofNullable(settings.endpoint()).or(() -> configuration.endpoint(service, region));
    }

    private <B extends AwsClientBuilder<B, C> & AwsSyncClientBuilder<B, C>, C> C build(
            B builder,
            String region,
            Optional<URI> endpoint,
            AwsCredentialsProvider credentials,
            List<ExecutionInterceptor> interceptors) {
        AttemptTimers.SHARED.prestartCoreThread();
        return AwsErrors.configuring(() -> SdkProfileGuard.build(() -> {
            checkProxy(service(builder), region, endpoint);
            setEndpoint(builder, region, endpoint);
            builder.region(Region.of(region)).credentialsProvider(credentials).overrideConfiguration(c -> {
                c.apiCallAttemptTimeout(settings.attemptTimeout().plus(OWN_WORK))
                        .scheduledExecutorService(AttemptTimers.SHARED)
                        .defaultProfileFile(configuration.sdkProfile())
                        .defaultProfileName("default")
                        .retryStrategy(retryStrategy());
                endpoint.flatMap(EndpointPath::of).ifPresent(c::addExecutionInterceptor);
                interceptors.forEach(c::addExecutionInterceptor);
            });
            return connected(builder, settings.attemptTimeout(), proxies);
        }));
    }

    /** Builds a script's own client, with these settings in place of those that its builder lacks. The caller sets the credentials. */
    <B extends AwsClientBuilder<B, C> & AwsSyncClientBuilder<B, C>, C> C complete(
            B builder, BuilderSettings own, String region, ChosenLimits chosen, ExecutionInterceptor observer) {
        AttemptTimers.SHARED.prestartCoreThread();
        // If the script has an endpoint, its credentials go to no other server.
        Optional<URI> endpoint = own.endpoint()
                .filter(url -> own.hasCredentials())
                .or(() -> endpoint(service(builder), region))
                .or(own::endpoint);
        if (own.endpoint().isEmpty() || !endpoint.equals(own.endpoint())) {
            setEndpoint(builder, region, endpoint);
            own.fips().ifPresent(builder::fipsEnabled);
            own.dualStack().ifPresent(builder::dualstackEnabled);
        }
        if (!own.hasHttpClient()) {
            checkProxy(service(builder), region, endpoint);
            builder.httpClientBuilder(
                    ofService -> httpClient(settings.attemptTimeout(), readTimeout(chosen, ofService), proxies));
        }
        ClientOverrideConfiguration.Builder overrides = completeOverrides(own, chosen);
        endpoint.flatMap(EndpointPath::of).ifPresent(overrides::addExecutionInterceptor);
        overrides.addExecutionInterceptor(observer);
        builder.region(Region.of(region)).overrideConfiguration(overrides.build());
        return SdkProfileGuard.build(builder::build);
    }

    private Duration readTimeout(ChosenLimits chosen, AttributeMap ofService) {
        return chosen == ChosenLimits.TIMEOUT_AND_RETRIES
                ? settings.attemptTimeout()
                : ofService
                        .merge(SdkHttpConfigurationOption.GLOBAL_HTTP_DEFAULTS)
                        .get(SdkHttpConfigurationOption.READ_TIMEOUT);
    }

    private ClientOverrideConfiguration.Builder completeOverrides(BuilderSettings own, ChosenLimits chosen) {
        ClientOverrideConfiguration.Builder overrides = own.overrides().toBuilder();
        if (chosen == ChosenLimits.TIMEOUT_AND_RETRIES
                && own.overrides().apiCallAttemptTimeout().isEmpty()
                && !own.hasHttpClient()) {
            overrides.apiCallAttemptTimeout(settings.attemptTimeout().plus(OWN_WORK));
        }
        if (chosen != ChosenLimits.NONE && !own.hasRetries()) {
            overrides.retryStrategy(retryStrategy());
        }
        if (own.overrides().scheduledExecutorService().isEmpty()) {
            overrides.scheduledExecutorService(AttemptTimers.SHARED);
        }
        if (!own.hasProfile()) {
            overrides.defaultProfileFile(configuration.sdkProfile()).defaultProfileName("default");
        }
        return overrides;
    }

    private void setEndpoint(AwsClientBuilder<?, ?> builder, String region, Optional<URI> endpoint) {
        endpoint.ifPresent(builder::endpointOverride);
        if (configuration.usesFips()) {
            builder.fipsEnabled(true);
        }
        if (configuration.usesDualStack()
                || (endpoint.isEmpty() && configuration.needsDualStack(service(builder), region))) {
            builder.dualstackEnabled(true);
        }
    }

    /** Reports an unsupported proxy before the first call, if this client would use it. */
    private void checkProxy(String service, String region, Optional<URI> endpoint) {
        String scheme = endpoint.isPresent() ? endpoint.get().getScheme() : "https";
        if (proxies.isSet(scheme)
                && !proxies.isExempt(
                        endpoint.orElseGet(() -> URI.create("https://" + StandardEndpoints.host(service, region))))) {
            var _ = proxies.proxy(scheme);
        }
    }

    /** Restores the path of a custom endpoint, which the SDK drops for services that use the query protocol. */
    private record EndpointPath(String path) implements ExecutionInterceptor {
        static Optional<EndpointPath> of(URI endpoint) {
            return Optional.of(endpoint.getRawPath())
                    .filter(path -> path.length() > 1)
                    .map(EndpointPath::new);
        }

        @Override
        public SdkHttpRequest modifyHttpRequest(Context.ModifyHttpRequest context, ExecutionAttributes attributes) {
            SdkHttpRequest request = context.httpRequest();
            return request.encodedPath().length() > 1
                    ? request
                    : request.toBuilder().encodedPath(path).build();
        }
    }

    /** Builds and discards a client, to load the classes that the first real client needs. */
    static <B extends AwsClientBuilder<B, C> & AwsSyncClientBuilder<B, C>, C> void warmUp(
            B builder, AwsEnvironment environment) {
        // This rejects a huge file before the SDK reads it without a limit.
        var _ = new AwsFiles(environment);
        builder.region(Region.US_EAST_1)
                .credentialsProvider(AnonymousCredentialsProvider.create())
                .overrideConfiguration(c ->
                        c.defaultProfileFile(AwsConfiguration.sdkProfile("")).defaultProfileName("default"));
        SdkProfileGuard.build(() -> connected(builder, Duration.ofSeconds(1), environment.proxies()));
    }

    /** Returns the name of a service without spaces, such as {@code ElasticLoadBalancingV2}. */
    static String service(AwsClientBuilder<?, ?> builder) {
        return builder.getClass().getSimpleName().replaceAll("^Default|ClientBuilder$", "");
    }

    private RetryStrategy retryStrategy() {
        return AwsRetryStrategy.standardRetryStrategy().toBuilder()
                .maxAttempts(settings.retries() + 1)
                // The SDK's quota would end all retries after about 35 of them, although the next attempt may succeed.
                .circuitBreakerEnabled(false)
                .retryOnException(e -> AwsErrors.isThrottling(e) || TOKEN_ERRORS.contains(AwsErrors.code(e)))
                .build();
    }

    private static <B extends AwsClientBuilder<B, C> & AwsSyncClientBuilder<B, C>, C> C connected(
            B builder, Duration timeout, ProxyVariables proxies) {
        return builder.httpClient(httpClient(timeout, timeout, proxies)).build();
    }

    private static BulkHttpClient httpClient(Duration connectTimeout, Duration timeout, ProxyVariables proxies) {
        Duration stallLimit = timeout.compareTo(STALL_LIMIT) > 0 ? timeout : STALL_LIMIT;
        // The SDK's default sets up TLS even for http URLs, and interprets NO_PROXY differently from the AWS CLI.
        return new BulkHttpClient(url -> connection(url, connectTimeout, timeout, proxies), HeapLimit.OWN, stallLimit);
    }

    static HttpURLConnection connection(URI url, Duration connectTimeout, Duration timeout, ProxyVariables proxies) {
        try {
            HttpURLConnection connection = proxies.open(url);
            TlsSockets.useFor(connection);
            int millis = (int) Math.min(timeout.toMillis(), Integer.MAX_VALUE);
            connection.setConnectTimeout((int) Math.min(connectTimeout.toMillis(), Integer.MAX_VALUE));
            connection.setReadTimeout(isMultipartUpload(url) ? Math.max(millis, MULTIPART_READ_MILLIS) : millis);
            return connection;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isMultipartUpload(URI url) {
        return url.getRawQuery() != null && url.getRawQuery().contains("uploadId=");
    }
}
