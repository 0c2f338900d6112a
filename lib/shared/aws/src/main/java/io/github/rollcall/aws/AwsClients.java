package io.github.rollcall.aws;

import io.github.rollcall.aws.internal.BuilderSettings;
import io.github.rollcall.aws.internal.Ec2Calls;
import io.github.rollcall.aws.internal.credentials.AwsConfiguration;
import io.github.rollcall.aws.internal.credentials.AwsEnvironment;
import io.github.rollcall.aws.internal.credentials.AwsFiles;
import io.github.rollcall.aws.internal.credentials.BotoFiles;
import io.github.rollcall.aws.internal.credentials.Configured;
import io.github.rollcall.aws.internal.credentials.CredentialCache;
import io.github.rollcall.aws.internal.credentials.CredentialChain;
import io.github.rollcall.aws.internal.credentials.CredentialFetcher;
import io.github.rollcall.aws.internal.credentials.CredentialSource;
import io.github.rollcall.aws.internal.credentials.StandardEndpoints;
import io.github.rollcall.aws.internal.credentials.StsClients;
import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.tool.CallerEnvironment;
import io.github.rollcall.tool.DaemonThreads;
import io.github.rollcall.tool.Digests;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Diagnosis;
import io.github.rollcall.tool.internal.HostNetwork;
import io.github.rollcall.tool.internal.TlsSockets;
import java.net.URI;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.client.builder.AwsSyncClientBuilder;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;

/**
 * Creates and keeps one SDK client per service and region, and counts their calls. It is thread-safe.
 *
 * <p>Credentials, region and endpoints are resolved as the AWS CLI resolves them. If the configured source of
 * credentials fails, the call fails. It is never made with another identity, except that the instance role
 * replaces a key from a boto file that AWS does not know.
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
    public record Settings(
            @Nullable String region, @Nullable URI endpoint, Duration attemptTimeout, int retries) {}

    /** Prepares one client at a time, because the main thread needs the other processor of a small instance. */
    private static final Executor PREPARATION =
            new ThreadPoolExecutor(0, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), new DaemonThreads("aws"));

    static {
        HostNetwork.preferReachableAddresses();
    }

    private final Settings settings;
    private final ChosenLimits chosen;
    private final InstanceMetadataClient metadata;
    private final AwsEnvironment environment;
    private final BotoFiles boto;
    private final CredentialCache credentials;
    private final ConcurrentMap<String, LongAdder> calls = new ConcurrentHashMap<>();
    private final ConcurrentMap<String, Object> made = new ConcurrentHashMap<>();
    private final Set<String> logged = ConcurrentHashMap.newKeySet();
    private volatile @Nullable AwsConfiguration configuration;

    /**
     * Creates an instance without reading a file or making a call.
     *
     * @param metadata supplies the region and the instance role if nothing else does
     * @param environment the variables; if they select no identity, the credentials of the process apply
     */
    public AwsClients(Settings settings, InstanceMetadataClient metadata, Map<String, String> environment) {
        this(
                settings,
                ChosenLimits.TIMEOUT_AND_RETRIES,
                metadata,
                AwsEnvironment.withProcessDefaults(environment),
                BotoFiles.NONE);
    }

    AwsClients(
            Settings settings,
            ChosenLimits chosen,
            InstanceMetadataClient metadata,
            AwsEnvironment environment,
            BotoFiles boto) {
        this.settings = settings;
        this.chosen = chosen;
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
                    TlsSockets.prepare();
                }
            } catch (RuntimeException | LinkageError e) {
                // The real client fails in the same way, and that failure is reported.
                Log.of("aws").trace(e);
            }
        };
        PREPARATION.execute(work);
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
            Configured region = configuredRegion().orElseGet(this::instanceRegion);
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
        ClientFactory factory = factory();
        List<ExecutionInterceptor> interceptors = new ArrayList<>(List.of(new AnswerCheck(), observer()));
        interceptors.addAll(List.of(guards));
        return factory.create(builder, region, credentialsFor(builder, region, factory), interceptors);
    }

    Ec2Calls ec2(String region) {
        return (Ec2Calls) made.computeIfAbsent("ec2 " + region, _ -> new Ec2Query(this, region));
    }

    CallObserver observer() {
        return new CallObserver(calls, credentials::origin, Optional.of(credentials));
    }

    private AwsCredentialsProvider credentialsFor(
            AwsClientBuilder<?, ?> builder, String region, ClientFactory factory) {
        boolean isGlobal = ClientFactory.service(builder).equals("Route53");
        // STS is called in the region of the call, which must be up anyway. A global service has no such region.
        Supplier<String> stsRegion = () -> isGlobal ? homeRegion(region) : region;
        return () -> resolveCredentials(factory, stsRegion);
    }

    private ClientFactory factory() {
        // The SDK may use the metadata service for settings of its own. It must not fall back to IMDSv1.
        System.setProperty(SdkSystemSetting.AWS_EC2_METADATA_V1_DISABLED.property(), "true");
        configuration().overrideSdkVariables();
        // Selecting the source reports an incomplete profile before any call is made.
        selectedSource();
        return new ClientFactory(settings, configuration(), environment.proxies());
    }

    /** Returns the configured region, or the region of the call if there is none in the same partition. */
    private String homeRegion(String ofCall) {
        try {
            String home = region();
            return StandardEndpoints.isSamePartition(home, ofCall) ? home : ofCall;
        } catch (RollcallException e) {
            Log.of("aws").trace(e);
            return ofCall;
        }
    }

    private AwsCredentials resolveCredentials(ClientFactory factory, Supplier<String> stsRegion) {
        try {
            return obtainCredentials(factory, stsRegion);
        } catch (RollcallException e) {
            throw new AwsErrors.NoCredentials(e);
        }
    }

    private AwsCredentials obtainCredentials(ClientFactory factory, Supplier<String> stsRegion) {
        StsClients sts = new StsClients() {
            @Override
            public <B extends AwsClientBuilder<B, C> & AwsSyncClientBuilder<B, C>, C> C create(
                    B builder, Optional<String> region, AwsCredentialsProvider caller, Supplier<String> origin) {
                return factory.createForCredentials(
                        builder,
                        region.orElseGet(stsRegion),
                        caller,
                        new CallObserver(calls, origin, Optional.empty()));
            }
        };
        return credentials.get(source -> AwsErrors.configuring(
                () -> source.fetch(new CredentialFetcher(sts, metadata(), settings.attemptTimeout()))));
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

    private Configured instanceRegion() {
        try {
            return Optional.ofNullable(metadata().identity().region())
                    .filter(name -> !name.isBlank())
                    .map(name -> new Configured("the region from the metadata service", name))
                    .orElseThrow(() -> Diagnosis.withRemedyAfterColon(
                            ExitCode.CONFIG, "no region", "specify --region or set AWS_REGION", null));
        } catch (RollcallException e) {
            throw configuration().files().explainMissingRegion(e);
        }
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
            for (String warning : known.warnings()) {
                if (logged.add(warning)) {
                    Log.of("aws").warn(warning);
                }
            }
        }
        return known;
    }

    /** Builds a client of any service with these settings. The library does not keep or use that client. */
    public <B extends AwsClientBuilder<B, C> & AwsSyncClientBuilder<B, C>, C> C separateClient(
            B builder, Optional<String> ownRegion) {
        return AwsErrors.configuring(() -> {
            BuilderSettings own = new BuilderSettings(builder);
            String region = ownRegion.orElseGet(this::region);
            ClientFactory factory = factory();
            CallObserver observer;
            if (own.hasCredentials()) {
                observer = new CallObserver(calls, () -> "the client's builder", Optional.empty());
            } else {
                builder.credentialsProvider(credentialsFor(builder, region, factory));
                observer = observer();
            }
            // AnswerCheck knows only the operations of the tools, so it would reject other valid responses.
            return factory.complete(builder, own, region, chosen, observer);
        });
    }

    /** Returns the option, variable or file that names the region, or "the metadata service". */
    public String regionOrigin() {
        return configuredRegion().map(Configured::source).orElse("the metadata service");
    }

    /** Obtains the credentials for a call in a region. */
    public AwsCredentials credentials(String region) {
        return obtainCredentials(AwsErrors.configuring(this::factory), () -> region);
    }

    /** Describes the source of the credentials that were obtained last. */
    public String credentialsOrigin() {
        return credentials.origin();
    }

    /** Returns a message for each setting that may lead to another identity than the user intends. */
    public List<String> configurationWarnings() {
        return AwsErrors.configuring(() -> configuration().warnings());
    }

    /** Returns the endpoint of EC2 in a region, for requests that are sent without the SDK's large module for EC2. */
    public URI ec2Endpoint(String region) {
        return AwsErrors.configuring(() -> factory().ec2Endpoint(region));
    }

    /** Returns the proxy settings. */
    public ProxyVariables proxies() {
        return environment.proxies();
    }

    /** Returns the timeout of one attempt. */
    public Duration timeout() {
        return settings.attemptTimeout();
    }

    /** Returns how often a call is repeated after a transient failure. */
    public int retries() {
        return settings.retries();
    }
}
