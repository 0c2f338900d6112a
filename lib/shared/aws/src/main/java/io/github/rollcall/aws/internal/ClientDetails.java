package io.github.rollcall.aws.internal;

import io.github.rollcall.aws.ProxyVariables;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.client.builder.AwsSyncClientBuilder;

/**
 * The settings behind a set of AWS clients. The methods are protected, so that this package can call them and scripts cannot.
 */
@NullMarked
public abstract class ClientDetails {
    /** Creates the details of one set of clients. */
    protected ClientDetails() {}

    /** Builds a client of any service with these settings. The library does not keep or use that client. */
    protected abstract <B extends AwsClientBuilder<B, C> & AwsSyncClientBuilder<B, C>, C> C separateClient(
            B builder, Optional<String> region);

    /** Returns the option, variable or file that names the region, or "the metadata service". */
    protected abstract String regionOrigin();

    /** Obtains the credentials for a call in a region. */
    protected abstract AwsCredentials credentials(String region);

    /** Describes the source of the credentials that were obtained last. */
    protected abstract String credentialsOrigin();

    /** Returns a message for each setting that may lead to another identity than the user intends. */
    protected abstract List<String> configurationWarnings();

    /** Returns the endpoint of EC2 in a region, for requests that are sent without the SDK's large module for EC2. */
    protected abstract URI ec2Endpoint(String region);

    /** Returns the proxy settings. */
    protected abstract ProxyVariables proxies();

    /** Returns the timeout of one attempt. */
    protected abstract Duration timeout();

    /** Returns how often a call is repeated after a transient failure. */
    protected abstract int retries();
}
