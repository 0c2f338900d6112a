package io.github.rollcall.containers.docker;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.core.DockerClientConfig;
import io.github.rollcall.containers.discovery.Endpoint;
import io.github.rollcall.containers.docker.PublishedPorts.Address;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@link PublishedPorts}: what is published is a function of what Docker says. */
class PublishedPortsTest {
    private static PublishedPorts running(String... ports) {
        return of("running", "Up 2 minutes", ports);
    }

    /** A container as Docker's list has it. */
    static PublishedPorts of(String state, String status, String... ports) {
        return parse("{'Id': 'c0', 'Names': ['/db/web', '/web'], 'State': '%s', 'Status': '%s', 'Ports': [%s]}"
                .formatted(state, status, String.join(",", ports)));
    }

    private static PublishedPorts parse(String json) {
        try {
            return PublishedPorts.of(DockerClientConfig.getDefaultObjectMapper().readTree(json.replace('\'', '"')));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String port(String ip, int inside, int outside, String type) {
        return "{'IP': '%s', 'PrivatePort': %d, 'PublicPort': %d, 'Type': '%s'}".formatted(ip, inside, outside, type);
    }

    @Test
    void tcpUdpAndSctpOfOneNumberAreThreePorts() {
        PublishedPorts web = running(
                port("10.0.0.1", 53, 1053, "tcp"),
                port("10.0.0.1", 53, 2053, "udp"),
                port("10.0.0.1", 53, 3053, "sctp"));

        assertThat(web.name()).isEqualTo("web");
        assertThat(web.keys("/containers"))
                .isEqualTo(Map.of(
                        "/containers/web/53/host", "10.0.0.1",
                        "/containers/web/53/port", "1053",
                        "/containers/web/53-udp/host", "10.0.0.1",
                        "/containers/web/53-udp/port", "2053",
                        "/containers/web/53-sctp/host", "10.0.0.1",
                        "/containers/web/53-sctp/port", "3053"));
    }

    @ParameterizedTest
    @CsvSource({"''", "0.0.0.0", "::"})
    void aWildcardIsTheAddressThatIsGivenForIt(String wildcard) {
        Address binding = running(port(wildcard, 80, 8080, "tcp")).ports().get("80");

        assertThat(new Endpoint.OnHost(binding).published("10.9.8.7")).hasToString("10.9.8.7:8080");
    }

    @Test
    void withoutAPublishedPortItIsNotPublished() {
        assertThat(running("{'PrivatePort': 80, 'Type': 'tcp'}").ports()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "0.0.0.0, 8080, 10.0.0.1, 80",
        "'', 8080, ::, 80",
        "0.0.0.0, 8080, ::, 80",
        "::, 8080, 10.0.0.1, 80",
        "10.0.0.1, 8080, 127.0.0.1, 80",
        "fd00::1, 8080, ::1, 80",
        "10.0.0.1, 8080, fd00::1, 80",
        "10.0.0.1, 8080, 10.0.0.2, 80",
        "10.0.0.1, 80, 10.0.0.1, 8080"
    })
    void takesTheBindingThatMostCanReachInAnyOrder(String host, int port, String otherHost, int otherPort) {
        String best = port(host, 80, port, "tcp");
        String other = port(otherHost, 80, otherPort, "tcp");

        assertThat(running(best, other).ports()).containsEntry("80", new Address(host, port));
        assertThat(running(other, best).ports()).containsEntry("80", new Address(host, port));
    }

    @ParameterizedTest
    @CsvSource({
        "running, Up 2 minutes, , ",
        "running, Up 2 minutes (healthy), , ",
        "running, Up 2 minutes (unhealthy), unhealthy, ",
        "running, Up 2 seconds (health: starting), not healthy yet, ",
        "paused, Up 2 minutes (Paused), paused, paused",
        "exited, Exited (0) 5 seconds ago, exited, exited",
        "restarting, Restarting (1) 2 seconds ago, restarting, restarting",
        "created, Created, created, created",
        "dead, Dead, dead, dead"
    })
    void onlyARunningContainerIsPublishedAndOnlyIfItIsNotUnhealthy(
            String state, String status, String obstacle, String obstacleWithoutHealth) {
        PublishedPorts web = of(state, status, port("10.0.0.1", 80, 8080, "tcp"));

        assertThat(Obstacles.toServing(web, false).orElse(null)).isEqualTo(obstacle);
        assertThat(Obstacles.toServing(web, true).orElse(null)).isEqualTo(obstacleWithoutHealth);
    }

    @Test
    void oneThatIsBeingRemovedHasNoName() {
        PublishedPorts dead = parse("{'Id': 'c0', 'Names': [], 'State': 'dead'}");

        assertThat(dead.name()).isEmpty();
        assertThat(Obstacles.toServing(dead, true).orElse(null)).isEqualTo("dead");
    }
}
