package io.github.rollcall.aws.internal;

import io.github.rollcall.aws.AwsClients;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.client.builder.AwsSyncClientBuilder;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/** The SDK clients that a script uses itself. Configuring or closing one does not affect the library's clients. Thread-safe. */
@NullMarked
public final class SeparateClients implements AutoCloseable {
    private final List<SdkAutoCloseable> open = new ArrayList<>();

    /** Builds a new client from the builder, and adds the given settings that the builder lacks. */
    public synchronized <B extends AwsClientBuilder<B, C> & AwsSyncClientBuilder<B, C>, C> C create(
            AwsClients settings, B builder) {
        BuilderSettings own = new BuilderSettings(builder);
        C client;
        try {
            client = settings.separateClient(builder, own.region());
        } finally {
            // Another entry point that gets the same builder must not inherit the settings of this one.
            own.restoreBuilder();
        }
        if (client instanceof SdkAutoCloseable closeable) {
            open.add(closeable);
        }
        return client;
    }

    @Override
    public synchronized void close() {
        while (!open.isEmpty()) {
            open.remove(open.size() - 1).close();
        }
    }
}
