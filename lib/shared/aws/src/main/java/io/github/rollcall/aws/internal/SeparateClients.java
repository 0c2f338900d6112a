package io.github.rollcall.aws.internal;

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

    /** Builds a new client with the given settings. */
    public synchronized <B extends AwsClientBuilder<B, C> & AwsSyncClientBuilder<B, C>, C> C create(
            ClientDetails settings, B builder) {
        C client = settings.separateClient(builder);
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
