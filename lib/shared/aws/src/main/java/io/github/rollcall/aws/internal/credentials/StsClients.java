package io.github.rollcall.aws.internal.credentials;

import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.client.builder.AwsSyncClientBuilder;

/** Builds the clients that obtain credentials. It is generic, so that only {@link RoleAssumer} needs the SDK's module for STS. */
@NullMarked
public interface StsClients {
    /**
     * Builds a client.
     *
     * @param origin describes the caller's credentials, for the message of a refusal
     */
    <B extends AwsClientBuilder<B, C> & AwsSyncClientBuilder<B, C>, C> C create(
            B builder, AwsCredentialsProvider caller, Supplier<String> origin);
}
