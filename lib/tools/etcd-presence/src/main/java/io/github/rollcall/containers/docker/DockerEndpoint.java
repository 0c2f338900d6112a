package io.github.rollcall.containers.docker;

import com.github.dockerjava.api.exception.DockerClientException;
import com.github.dockerjava.core.DefaultDockerClientConfig;
import com.github.dockerjava.core.DockerClientConfig;
import com.github.dockerjava.core.DockerContextMetaFile;
import com.github.dockerjava.transport.SSLConfig;
import io.github.rollcall.etcd.PemFiles;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.io.File;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyManagementException;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * Where Docker is, and the certificates for it: from an option, {@code DOCKER_HOST}, or the Docker context that
 * {@code DOCKER_CONTEXT} or docker's {@code config.json} names, as docker-java reads them. Immutable.
 *
 * <p>docker-java reads certificates by Bouncy Castle, which is ten times our size; here {@link PemFiles} does.
 *
 * @param uri {@code unix:///PATH} or {@code tcp://HOST:PORT}, as docker-java's transports take it
 * @param certificates the folder of ca.pem, cert.pem and key.pem, or null without TLS
 */
record DockerEndpoint(URI uri, Path certificates) {
    /** @throws RollcallException usage for what is no address, configuration where docker's own cannot be read */
    static DockerEndpoint of(String option, Map<String, String> environment) {
        Map<String, String> set = new HashMap<>(environment);
        set.replaceAll((name, value) -> value.strip());
        set.values().removeIf(String::isEmpty);
        String folder = set.getOrDefault("DOCKER_CONFIG", set.getOrDefault("HOME", "") + "/.docker");
        String host = option != null ? option : set.get("DOCKER_HOST");
        Path usual = Path.of(set.getOrDefault("DOCKER_CERT_PATH", folder));
        // The variable counts whatever its value is, as docker's own client has it.
        Path certificates = set.containsKey("DOCKER_TLS_VERIFY") ? usual : null;
        return host != null
                ? at(host, certificates, usual)
                : ofContext(new File(folder), set.get("DOCKER_CONTEXT"), certificates, usual);
    }

    private static DockerEndpoint ofContext(File folder, String name, Path certificates, Path usual) {
        DefaultDockerClientConfig config;
        try {
            config = new DefaultDockerClientConfig.Builder()
                    .withDockerConfig(folder.toString())
                    .withDockerContext(name)
                    // In place of docker-java's own, which needs Bouncy Castle.
                    .withCustomSslConfig(() -> null)
                    .build();
        } catch (DockerClientException e) {
            throw new RollcallException(ExitCode.CONFIG, "Docker's config.json in " + folder + " cannot be read", e);
        }
        String context = name != null ? name : config.getDockerConfig().getCurrentContext();
        String host = config.getDockerHost().toString();
        if (context == null || context.isBlank() || context.equals("default")) {
            return at(host, certificates, usual);
        }
        // docker-java takes the usual socket in place of a context that does not exist.
        if (DockerContextMetaFile.resolveContextMetaFile(DockerClientConfig.getDefaultObjectMapper(), folder, context)
                .isEmpty()) {
            throw new RollcallException(
                    ExitCode.CONFIG,
                    "there is no Docker context '" + context + "' in " + folder
                            + "; see docker context ls, or specify --docker-host");
        }
        Path own = DockerContextMetaFile.resolveContextTLSFile(folder, context)
                .map(File::toPath)
                .orElse(null);
        return at(host, certificates != null ? certificates : own, usual);
    }

    /** @param certificates or null @param usual those for {@code https:} without any */
    private static DockerEndpoint at(String host, Path certificates, Path usual) {
        try {
            URI uri = new URI(host.replaceFirst("^https?:", "tcp:")).parseServerAuthority();
            if (uri.getPort() < 65_536 && host.matches("unix:///.+|(tcp|https?)://[^@/]+:\\d+(/.*)?")) {
                Path tls = certificates == null && host.startsWith("https:") ? usual : certificates;
                return new DockerEndpoint(uri, host.startsWith("unix:") ? null : tls);
            }
        } catch (URISyntaxException e) {
            // It has the address, and there may be a password in that.
        }
        throw new RollcallException(
                ExitCode.USAGE,
                "Docker's address (--docker-host, DOCKER_HOST or a context) cannot be used: expected unix:///PATH,"
                        + " tcp://HOST:PORT or https://HOST:PORT, without a user or an underscore");
    }

    /** The certificates, read anew at each call because they are replaced while we run; null for TCP without TLS. */
    SSLConfig tls() {
        if (certificates == null) {
            return "unix".equals(uri.getScheme()) ? DockerEndpoint::withoutAuthorities : null;
        }
        Path cert = certificates.resolve("cert.pem");
        boolean shown = Files.exists(cert);
        SSLContext context = PemFiles.sslContext(
                certificates.resolve("ca.pem"), shown ? cert : null, shown ? certificates.resolve("key.pem") : null);
        return () -> context;
    }

    /** Never used, but without one docker-java reads all certificates of the JDK's authorities, and keeps them. */
    private static SSLContext withoutAuthorities() throws NoSuchAlgorithmException, KeyManagementException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[0], null);
        return context;
    }
}
