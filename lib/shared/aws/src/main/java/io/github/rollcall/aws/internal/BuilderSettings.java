package io.github.rollcall.aws.internal;

import java.lang.reflect.Field;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.awscore.client.config.AwsClientOption;
import software.amazon.awssdk.core.ClientEndpointProvider;
import software.amazon.awssdk.core.client.builder.SdkClientBuilder;
import software.amazon.awssdk.core.client.builder.SdkDefaultClientBuilder;
import software.amazon.awssdk.core.client.config.ClientOption;
import software.amazon.awssdk.core.client.config.ClientOverrideConfiguration;
import software.amazon.awssdk.core.client.config.SdkClientConfiguration;
import software.amazon.awssdk.core.client.config.SdkClientOption;
import software.amazon.awssdk.regions.Region;

/** The settings that a script has given to its own client builder, at the time when this object is created. Not thread-safe. */
@NullMarked
public final class BuilderSettings {
    private static final List<ClientOption<?>> FILLED_IN = List.of(
            AwsClientOption.AWS_REGION,
            AwsClientOption.CREDENTIALS_IDENTITY_PROVIDER,
            AwsClientOption.FIPS_ENDPOINT_ENABLED,
            AwsClientOption.DUALSTACK_ENDPOINT_ENABLED,
            SdkClientOption.CLIENT_ENDPOINT_PROVIDER,
            SdkClientOption.CONFIGURED_SYNC_HTTP_CLIENT_BUILDER);

    private final SdkClientBuilder<?, ?> builder;
    private final SdkClientConfiguration.Builder current;
    private final SdkClientConfiguration original;
    private final ClientOverrideConfiguration overrides;

    public BuilderSettings(SdkClientBuilder<?, ?> builder) {
        this.builder = builder;
        if (builder instanceof SdkDefaultClientBuilder) {
            current = configurationOf(builder);
            overrides = builder.overrideConfiguration();
        } else {
            current = SdkClientConfiguration.builder();
            overrides = ClientOverrideConfiguration.builder().build();
        }
        original = current.build();
    }

    /** A builder has no getters for these settings, so this reads the protected field that the builders of all services share. */
    private static SdkClientConfiguration.Builder configurationOf(Object builder) {
        try {
            Field field = SdkDefaultClientBuilder.class.getDeclaredField("clientConfiguration");
            field.setAccessible(true);
            return (SdkClientConfiguration.Builder) field.get(builder);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot read the builder's settings with this version of the AWS SDK", e);
        }
    }

    Optional<String> region() {
        return get(AwsClientOption.AWS_REGION).map(Region::id);
    }

    public Optional<URI> endpoint() {
        return get(SdkClientOption.CLIENT_ENDPOINT_PROVIDER).map(ClientEndpointProvider::clientEndpoint);
    }

    public Optional<Boolean> fips() {
        return get(AwsClientOption.FIPS_ENDPOINT_ENABLED);
    }

    public Optional<Boolean> dualStack() {
        return get(AwsClientOption.DUALSTACK_ENDPOINT_ENABLED);
    }

    public ClientOverrideConfiguration overrides() {
        return overrides;
    }

    /**
     * A profile counts as credentials, because the SDK obtains them from it. The SDK's default chain names no identity and would
     * ignore the script's {@code --profile}, so it counts only together with an endpoint.
     */
    public boolean hasCredentials() {
        return get(AwsClientOption.CREDENTIALS_IDENTITY_PROVIDER)
                        .filter(provider -> !(provider instanceof DefaultCredentialsProvider)
                                || endpoint().isPresent())
                        .isPresent()
                || hasProfile();
    }

    public boolean hasProfile() {
        return overrides.defaultProfileName().isPresent()
                || overrides.defaultProfileFileSupplier().isPresent();
    }

    public boolean hasHttpClient() {
        return get(SdkClientOption.CONFIGURED_SYNC_HTTP_CLIENT).isPresent()
                || get(SdkClientOption.CONFIGURED_SYNC_HTTP_CLIENT_BUILDER).isPresent();
    }

    public boolean hasRetries() {
        return overrides.retryStrategy().isPresent()
                || overrides.retryStrategyConfigurator().isPresent()
                || overrides.retryMode().isPresent()
                || overrides.retryPolicy().isPresent();
    }

    private <T> Optional<T> get(ClientOption<T> option) {
        return Optional.ofNullable(original.option(option));
    }

    /** Removes the settings that were filled in since this object was created. */
    void restoreBuilder() {
        FILLED_IN.forEach(this::restore);
        builder.overrideConfiguration(overrides);
    }

    private <T> void restore(ClientOption<T> option) {
        current.option(option, original.option(option));
    }
}
