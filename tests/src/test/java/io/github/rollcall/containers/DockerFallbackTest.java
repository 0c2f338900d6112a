package io.github.rollcall.containers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.dockerjava.transport.DockerHttpClient;
import io.github.rollcall.harness.DockerProxy;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the set-ups in which the httpclient5 transport behaves differently from the zerodep transport. */
class DockerFallbackTest extends EtcdPresenceScene {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String CLASS_PATH = System.getProperty("java.class.path");
    private static final String MODULES_OF_EARLIER_BUNDLES =
            "java.naming,java.security.jgss,java.sql,jdk.httpserver,jdk.jfr,jdk.unsupported,jdk.crypto.ec";

    @Test
    void aCertificateForAnotherHostIsReportedAsSuch() {
        DockerProxy proxy = closed(DockerProxy.withTls(docker(), folder));
        Map<String, String> tls = Map.of("DOCKER_TLS_VERIFY", "1", "DOCKER_CERT_PATH", proxy.certPath());

        assertThatThrownBy(() -> new DockerContainers(otherName(proxy), tls, TIMEOUT).list(List.of(), List.of()))
                .hasMessageContaining("certificate")
                .hasMessageContaining("matching localhost");
    }

    @Test
    void theRuntimeOfAnEarlierInstallerReachesDocker() {
        DockerProxy proxy = closed(DockerProxy.withTls(docker(), folder));
        container(web, "-p", "80");
        String withoutZerodep = Stream.of(CLASS_PATH.split(":"))
                .filter(jar -> !jar.contains("zerodep"))
                .collect(Collectors.joining(":"));

        ToolRunner.Run run = java("--limit-modules", MODULES_OF_EARLIER_BUNDLES, "-cp", withoutZerodep)
                .args(ListContainer.class.getName(), web, docker().host(), proxy.host(), otherName(proxy))
                .env("DOCKER_TLS_VERIFY", "1")
                .env("DOCKER_CERT_PATH", proxy.certPath())
                .run();

        assertThat(run.out().lines()).as("%s", run).hasSize(3).startsWith(web, web);
        assertThat(run.out()).contains("matching localhost");
    }

    @Test
    void aScriptWithAnOlderHttpclient5TransportKeepsZerodep() throws IOException {
        Path artifact = folder.resolve("META-INF/maven/com.github.docker-java/docker-java-transport-httpclient5");
        Files.writeString(Files.createDirectories(artifact).resolve("pom.properties"), "version=3.3.6\n");

        ToolRunner.Run run = java("-cp", CLASS_PATH + ":" + folder, PrintTransport.class.getName(), docker().host())
                .run();

        assertThat(run.out()).as("%s", run).contains("Zerodep");
    }

    private static String otherName(DockerProxy proxy) {
        return proxy.host().replace("127.0.0.1", "localhost");
    }

    private static ToolRunner java(String... arguments) {
        return ToolRunner.command(System.getProperty("java.home") + "/bin/java", "-XX:TieredStopAtLevel=1")
                .args(arguments);
    }

    /** Opens the event stream and lists a container. The arguments are the container's name and Docker's addresses. */
    static final class ListContainer {
        private ListContainer() {}

        public static void main(String[] args) {
            for (String address : List.of(args).subList(1, args.length)) {
                DockerContainers docker = new DockerContainers(address, System.getenv(), Duration.ofMinutes(2));
                try {
                    docker.events(Duration.ofMinutes(2)).close();
                    docker.list(List.of(), List.of(args[0])).forEach(listed -> System.out.println(listed.name()));
                } catch (RollcallException e) {
                    System.out.println(e.getMessage());
                }
            }
        }
    }

    /** Prints the class of the transport that is selected for the address in the argument. */
    static final class PrintTransport {
        private PrintTransport() {}

        public static void main(String[] args) throws IOException {
            Duration timeout = Duration.ofMinutes(2);
            try (DockerHttpClient client =
                    DockerTransport.open(DockerEndpoint.of(args[0], Map.of()), timeout, timeout)) {
                System.out.println(client.getClass());
            }
        }
    }
}
