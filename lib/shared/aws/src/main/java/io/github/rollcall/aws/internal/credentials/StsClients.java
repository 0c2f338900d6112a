package io.github.rollcall.aws.internal.credentials;

import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.client.builder.AwsSyncClientBuilder;

/** Builds the clients that obtain credentials. It is generic, so that only its callers need the SDK's modules for these services. */
@NullMarked
public interface StsClients {
    /**
     * Builds a client.
     *
     * @param region the region of the service, or empty for the region of the call that needs the credentials
     * @param origin describes the caller's credentials, for the message of a refusal
     */
    <B extends AwsClientBuilder<B, C> & AwsSyncClientBuilder<B, C>, C> C create(
            B builder, Optional<String> region, AwsCredentialsProvider caller, Supplier<String> origin);
}
