package io.github.rollcall.containers;

import com.github.dockerjava.httpclient5.ApacheDockerHttpClient;
import com.github.dockerjava.transport.DockerHttpClient;
import com.github.dockerjava.zerodep.ZerodepDockerHttpClient;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/**
 * Selects one of docker-java's HTTP transports from the class path.
 *
 * <p>The httpclient5 transport is preferred, because its HttpComponents can be updated. The zerodep transport contains a fixed
 * copy of them. Scripts of earlier releases and scripts that use {@code rollcall-all} have only the zerodep transport.
 */
@NullMarked
final class DockerTransport {
    private DockerTransport() {}

    /** Returns a new client, which the caller must close. */
    static DockerHttpClient open(DockerEndpoint endpoint, Duration connectTimeout, Duration responseTimeout) {
        try {
            return new ApacheDockerHttpClient.Builder()
                    .dockerHost(endpoint.uri())
                    .sslConfig(endpoint.tls())
                    .connectionTimeout(connectTimeout)
                    .responseTimeout(responseTimeout)
                    .build();
        } catch (LinkageError missingOrIncompatible) {
            try {
                return new ZerodepDockerHttpClient.Builder()
                        .dockerHost(endpoint.uri())
                        .sslConfig(endpoint.tls())
                        .connectionTimeout(connectTimeout)
                        .responseTimeout(responseTimeout)
                        .build();
            } catch (NoClassDefFoundError noFallback) {
                // The first error names the cause if the preferred transport is present but cannot be loaded.
                missingOrIncompatible.addSuppressed(noFallback);
                throw missingOrIncompatible;
            }
        }
    }
}
