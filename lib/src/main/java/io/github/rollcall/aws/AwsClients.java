package io.github.rollcall.aws;

import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.tool.CallerEnvironment;
import io.github.rollcall.tool.DaemonThreads;
import io.github.rollcall.tool.Digests;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.net.URI;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import javax.net.ssl.HttpsURLConnection;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.client.builder.AwsSyncClientBuilder;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.core.interceptor.SdkExecutionAttribute;

/**
 * Creates and keeps one SDK client per service and region, and counts their calls. It is thread-safe.
 *
 * <p>Credentials, region and endpoints are resolved as the AWS CLI resolves them. If the configured source of
 * credentials fails, the call fails. It is never made with another identity.
 */
@NullMarked
public final class AwsClients {
    /**
     * The settings that override the environment.
     *
     * @param region the region, or null to take it from the environment
     * @param endpoint the URL for all calls, or null to take it from the environment or the region
     * @param attemptTimeout how long one attempt waits for a connection or for more data; greater than zero
     * @param retries how often a call is repeated after a transient failure
     */
    public record Settings(@Nullable String region, @Nullable URI endpoint, Duration attemptTimeout, int retries) {}

    private final Settings settings;
    private final InstanceMetadataClient metadata;
    private final AwsEnvironment environment;
    private final BotoFiles boto;
    private final CredentialCache credentials;
    private final ConcurrentMap<String, LongAdder> calls = new ConcurrentHashMap<>();
    private final ConcurrentMap<String, Object> made = new ConcurrentHashMap<>();
    private volatile @Nullable AwsConfiguration configuration;

    /**
     * Creates an instance without reading a file or making a call.
     *
     * @param metadata supplies the region and the instance role if nothing else does
     * @param environment the variables; if they select no identity, the credentials of the process apply
     */
    public AwsClients(Settings settings, InstanceMetadataClient metadata, Map<String, String> environment) {
        this(settings, metadata, AwsEnvironment.withProcessDefaults(environment), BotoFiles.NONE);
    }

    AwsClients(Settings settings, InstanceMetadataClient metadata, AwsEnvironment environment, BotoFiles boto) {
        this.settings = settings;
        this.metadata = metadata;
        this.environment = environment;
        this.boto = boto;
        credentials = new CredentialCache(
                () -> AwsErrors.configuring(
                        () -> new CredentialChain(environment, new AwsFiles(environment), boto.reread()).select()),
                InstantSource.system());
    }

    /**
     * Returns the client of a service in the configured region.
     *
     * @throws RollcallException if the configuration is invalid, or as {@link #region()} does
     */
    public <B extends AwsClientBuilder<B, C> & AwsSyncClientBuilder<B, C>, C> C client(B builder) {
        return client(builder, region());
    }

    /**
     * Returns the client of a service in the given region.
     *
     * @param guards further interceptors; they apply only if this is the first request for that service and region
     * @throws RollcallException if the configuration is invalid
     */
    public <B extends AwsClientBuilder<B, C> & AwsSyncClientBuilder<B, C>, C> C client(
            B builder, String region, ExecutionInterceptor... guards) {
        @SuppressWarnings("unchecked") // The entry for a builder's class was built by a builder of that class.
        C client = (C) made.computeIfAbsent(
                builder.getClass().getName() + " " + region,
                key -> AwsErrors.configuring(() -> create(builder, region, guards)));
        return client;
    }

    /** Loads the classes of a client and sets up TLS on another thread, while the command line is being parsed. */
    public static <B extends AwsClientBuilder<B, C> & AwsSyncClientBuilder<B, C>, C> void prepare(Supplier<B> builder) {
        // The other thread reads the trust store settings only once, so they must be in place first.
        CallerEnvironment.applyNetworkProperties();
        Runnable work = () -> {
            try {
                AwsEnvironment environment = new AwsEnvironment(System.getenv());
                ClientFactory.warmUp(builder.get(), environment);
                if (!AwsConfiguration.usesPlainHttp(environment)) {
                    HttpsURLConnection.getDefaultSSLSocketFactory();
                }
            } catch (RuntimeException | LinkageError e) {
                // The real client fails in the same way, and that failure is reported.
                Log.of("aws").trace(e);
            }
        };
        new DaemonThreads("aws").newThread(work).start();
    }

    /** Returns the live counts of attempts that received a response, by {@code OPERATION STATUS}, for metrics. */
    public ConcurrentMap<String, LongAdder> calls() {
        return calls;
    }

    /**
     * Returns the region from {@code --region}, a variable, the profile, a boto file or the metadata service.
     *
     * @throws RollcallException if there is no region, or if it is misspelled
     */
    public String region() {
        return AwsErrors.configuring(() -> {
            Configured region = configuredRegion()
                    .or(() -> Optional.ofNullable(metadata().identity().region())
                            .filter(name -> !name.isBlank())
                            .map(name -> new Configured("the region from the metadata service", name)))
                    .orElseThrow(() ->
                            new RollcallException(ExitCode.CONFIG, "no region: specify --region or set AWS_REGION"));
            String name = region.value();
            // Emulators and compatible services have other region names, and the SDK has some for global services.
            boolean isAccepted = RegionNames.isValid(name)
                    || (RegionNames.isPlausible(name) && (name.endsWith("-global") || hasCustomEndpoint()));
            if (!isAccepted) {
                throw region.invalid(RegionNames.expectation(name));
            }
            return name;
        });
    }

    /**
     * Returns a short digest of the configured identity and endpoints, for use in a cache key. It differs between
     * configurations that may reach different accounts. It does not include the region, reveals no secret, and is
     * computed without a network call.
     *
     * @throws RollcallException if the configuration is invalid
     */
    public String cacheScope() {
        return AwsErrors.configuring(() -> Digests.of(
                String.join(
                        "\n",
                        selectedSource().identity(),
                        metadata().endpoint(),
                        String.valueOf(settings.endpoint()),
                        String.join("\n", configuration().customEndpoints())),
                16));
    }

    private <B extends AwsClientBuilder<B, C> & AwsSyncClientBuilder<B, C>, C> C create(
            B builder, String region, ExecutionInterceptor... guards) {
        // The SDK may use the metadata service for settings of its own. It must not fall back to IMDSv1.
        System.setProperty(SdkSystemSetting.AWS_EC2_METADATA_V1_DISABLED.property(), "true");
        configuration().check();
        // Selecting the source reports an incomplete profile before any call is made.
        selectedSource();
        ClientFactory factory = new ClientFactory(settings, configuration(), environment.proxies(), new CallObserver());
        return factory.create(builder, region, () -> resolveCredentials(factory, region), guards);
    }

    private AwsCredentials resolveCredentials(ClientFactory factory, String region) {
        try {
            // STS is called in the region of the call, which is in the right partition and which must be up anyway.
            return credentials.get(source -> AwsErrors.configuring(
                    () -> source.fetch(new CredentialFetcher(factory, region, metadata(), settings.attemptTimeout()))));
        } catch (RollcallException e) {
            throw new AwsErrors.NoCredentials(e);
        }
    }

    private CredentialSource selectedSource() {
        try {
            return new CredentialChain(environment, configuration().files(), boto).select();
        } catch (RollcallException e) {
            // A daemon tries again later, and must then see the corrected files.
            configuration = null;
            throw e;
        }
    }

    private Optional<Configured> configuredRegion() {
        return Optional.ofNullable(settings.region())
                .filter(name -> !name.isBlank())
                .map(name -> new Configured("--region", name.strip()))
                .or(() -> configuration().region());
    }

    private boolean hasCustomEndpoint() {
        return settings.endpoint() != null || !configuration().customEndpoints().isEmpty();
    }

    private InstanceMetadataClient metadata() {
        return metadata.withDefaults(configuration().metadataDefaults());
    }

    private AwsConfiguration configuration() {
        AwsConfiguration known = configuration;
        if (known == null) {
            known = new AwsConfiguration(environment, boto);
            configuration = known;
        }
        return known;
    }

    /** Counts attempts, records the endpoint of a failed call, and discards credentials that AWS has rejected. */
    private final class CallObserver implements ExecutionInterceptor {
        @Override
        public void afterTransmission(Context.AfterTransmission context, ExecutionAttributes attributes) {
            String operation = attributes.getAttribute(SdkExecutionAttribute.OPERATION_NAME);
            int status = context.httpResponse().statusCode();
            calls.computeIfAbsent(operation + " " + status, key -> new LongAdder())
                    .increment();
            Log.of("aws").debug("called", "operation", operation, "status", status);
        }

        @Override
        public void onExecutionFailure(Context.FailedExecution context, ExecutionAttributes attributes) {
            context.httpRequest()
                    .ifPresent(request -> context.exception().addSuppressed(new AwsErrors.SentTo(request.getUri())));
            // A rejected call to STS says nothing about the credentials that are in the cache.
            boolean isSts = "STS".equalsIgnoreCase(attributes.getAttribute(SdkExecutionAttribute.SERVICE_NAME));
            if (!isSts && AwsErrors.isAboutCredentials(context.exception())) {
                credentials.invalidate();
            }
        }
    }
}
