package io.github.rollcall.containers;

import com.github.dockerjava.httpclient5.ApacheDockerHttpClient;
import com.github.dockerjava.transport.DockerHttpClient;
import com.github.dockerjava.zerodep.ZerodepDockerHttpClient;
import java.io.IOException;
import java.io.InputStream;
import java.lang.module.ModuleDescriptor.Version;
import java.net.URL;
import java.time.Duration;
import java.util.Properties;
import org.jspecify.annotations.NullMarked;

/**
 * Selects one of docker-java's HTTP transports from the class path.
 *
 * <p>The httpclient5 transport is preferred, because its HttpComponents can be updated. The zerodep transport contains a fixed
 * copy of them. Scripts of earlier releases and scripts that use {@code rollcall-all} have only the zerodep transport.
 * {@link SocketTransport} is used if zerodep is absent and the Java runtime cannot load HttpClient.
 */
@NullMarked
final class DockerTransport {
    /** Older versions of the httpclient5 transport can ignore the Unix socket if a script has a newer HttpClient. */
    private static final String OLDEST_SUPPORTED = "3.7.1";

    private static final boolean HAS_OUTDATED_TRANSPORT = hasOutdatedTransport();

    private DockerTransport() {}

    /** Returns a new client, which the caller must close. */
    static DockerHttpClient open(DockerEndpoint endpoint, Duration connectTimeout, Duration responseTimeout) {
        if (HAS_OUTDATED_TRANSPORT) {
            return zerodep(endpoint, connectTimeout, responseTimeout);
        }
        try {
            return new ApacheDockerHttpClient.Builder()
                    .dockerHost(endpoint.uri())
                    .sslConfig(endpoint.tls())
                    .connectionTimeout(connectTimeout)
                    .responseTimeout(responseTimeout)
                    .build();
        } catch (LinkageError missingOrIncompatible) {
            try {
                return zerodep(endpoint, connectTimeout, responseTimeout);
            } catch (NoClassDefFoundError noFallback) {
                if (ModuleLayer.boot().findModule("jdk.net").isEmpty()) {
                    return new SocketTransport(endpoint, connectTimeout, responseTimeout);
                }
                // The first error names the cause if the preferred transport is present but cannot be loaded.
                missingOrIncompatible.addSuppressed(noFallback);
                throw missingOrIncompatible;
            }
        }
    }

    private static DockerHttpClient zerodep(
            DockerEndpoint endpoint, Duration connectTimeout, Duration responseTimeout) {
        return new ZerodepDockerHttpClient.Builder()
                .dockerHost(endpoint.uri())
                .sslConfig(endpoint.tls())
                .connectionTimeout(connectTimeout)
                .responseTimeout(responseTimeout)
                .build();
    }

    /** Reads every copy of the version file, because the zerodep transport also contains one. */
    private static boolean hasOutdatedTransport() {
        String resource = "META-INF/maven/com.github.docker-java/docker-java-transport-httpclient5/pom.properties";
        return DockerTransport.class.getClassLoader().resources(resource).anyMatch(DockerTransport::isOutdated);
    }

    private static boolean isOutdated(URL versionFile) {
        try (InputStream file = versionFile.openStream()) {
            Properties artifact = new Properties();
            artifact.load(file);
            Version version = Version.parse(artifact.getProperty("version", OLDEST_SUPPORTED));
            return version.compareTo(Version.parse(OLDEST_SUPPORTED)) < 0;
        } catch (IOException | IllegalArgumentException unknownVersion) {
            return false;
        }
    }
}
