package io.github.rollcall.aws.internal;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.client.builder.AwsSyncClientBuilder;
import software.amazon.awssdk.awscore.client.config.AwsClientOption;
import software.amazon.awssdk.core.client.builder.SdkDefaultClientBuilder;
import software.amazon.awssdk.core.client.config.SdkClientConfiguration;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/** The SDK clients that a script uses itself. Configuring or closing one does not affect the library's clients. Thread-safe. */
@NullMarked
public final class SeparateClients implements AutoCloseable {
    private final List<SdkAutoCloseable> open = new ArrayList<>();

    /** Builds a new client with the given settings, in the region of the builder if it has one. */
    public synchronized <B extends AwsClientBuilder<B, C> & AwsSyncClientBuilder<B, C>, C> C create(
            ClientDetails settings, B builder) {
        Optional<String> region = regionOf(builder);
        C client = settings.separateClient(builder, region);
        // Another entry point that gets the same builder must not inherit the region of this one.
        builder.region(region.map(Region::of).orElse(null));
        if (client instanceof SdkAutoCloseable closeable) {
            open.add(closeable);
        }
        return client;
    }

    /** A builder has no getter for its region, so this reads the protected field that the builders of all services share. */
    private static Optional<String> regionOf(Object builder) {
        if (!(builder instanceof SdkDefaultClientBuilder)) {
            return Optional.empty();
        }
        try {
            Field field = SdkDefaultClientBuilder.class.getDeclaredField("clientConfiguration");
            field.setAccessible(true);
            var configuration = (SdkClientConfiguration.Builder) field.get(builder);
            return Optional.ofNullable(configuration.option(AwsClientOption.AWS_REGION))
                    .map(Region::id);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot read the builder's region with this version of the AWS SDK", e);
        }
    }

    @Override
    public synchronized void close() {
        while (!open.isEmpty()) {
            open.remove(open.size() - 1).close();
        }
    }
}
