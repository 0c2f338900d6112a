package io.github.rollcall.aws.internal;

import java.lang.reflect.Field;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.awscore.client.config.AwsClientOption;
import software.amazon.awssdk.core.ClientEndpointProvider;
import software.amazon.awssdk.core.client.builder.SdkClientBuilder;
import software.amazon.awssdk.core.client.builder.SdkDefaultClientBuilder;
import software.amazon.awssdk.core.client.config.ClientOption;
import software.amazon.awssdk.core.client.config.ClientOverrideConfiguration;
import software.amazon.awssdk.core.client.config.SdkClientConfiguration;
import software.amazon.awssdk.core.client.config.SdkClientOption;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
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
            current =
                    (SdkClientConfiguration.Builder) read(SdkDefaultClientBuilder.class, "clientConfiguration", builder)
                            .orElseThrow();
            overrides = builder.overrideConfiguration();
        } else {
            current = SdkClientConfiguration.builder();
            overrides = ClientOverrideConfiguration.builder().build();
        }
        original = current.build();
    }

    /** Reads a field for which the SDK has no getter. */
    private static Optional<Object> read(Class<?> type, String name, Object owner) {
        try {
            Field field = type.getDeclaredField(name);
            field.setAccessible(true);
            return Optional.ofNullable(field.get(owner));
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

    /** A profile counts as credentials, because the SDK obtains them from it. */
    public boolean hasCredentials() {
        return get(AwsClientOption.CREDENTIALS_IDENTITY_PROVIDER)
                        .filter(BuilderSettings::namesIdentity)
                        .isPresent()
                || hasProfile();
    }

    /** Returns false for a provider that only follows the process's profile, because it would ignore the script's {@code --profile}. */
    private static boolean namesIdentity(Object provider) {
        if (provider instanceof DefaultCredentialsProvider || provider instanceof ProfileCredentialsProvider) {
            String ofProcess = ProfileFileSystemSetting.AWS_PROFILE.getStringValueOrThrow();
            return !ofProcess.equals(
                    read(provider.getClass(), "profileName", provider).orElse(ofProcess));
        }
        return true;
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
