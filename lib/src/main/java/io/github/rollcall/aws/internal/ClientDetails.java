package io.github.rollcall.aws.internal;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.ProxyVariables;
import java.net.URI;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentials;

/** The settings behind an {@link AwsClients}, which are not part of its public API. */
@NullMarked
public abstract class ClientDetails {
    private static volatile @Nullable Function<AwsClients, ClientDetails> accessor;

    /** Creates the details of one set of clients. */
    protected ClientDetails() {}

    /** Sets the function behind {@link #of}. {@link AwsClients} calls this method when it is initialized. */
    public static void setAccessor(Function<AwsClients, ClientDetails> function) {
        accessor = function;
    }

    /** Returns the details of these clients. */
    public static ClientDetails of(AwsClients clients) {
        return Objects.requireNonNull(accessor).apply(clients);
    }

    /** Returns the option, variable or file that names the region, or "the metadata service". */
    public abstract String regionOrigin();

    /** Obtains the credentials for a call in a region. */
    public abstract AwsCredentials credentials(String region);

    /** Describes the source of the credentials that were obtained last. */
    public abstract String credentialsOrigin();

    /** Returns the endpoint of EC2 in a region, for requests that are sent without the SDK's large module for EC2. */
    public abstract URI ec2Endpoint(String region);

    /** Returns the proxy settings. */
    public abstract ProxyVariables proxies();

    /** Returns the timeout of one attempt. */
    public abstract Duration timeout();
}
