package io.github.rollcall.containers.docker;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * A port inside a container.
 *
 * @param protocol Docker's name of the protocol: tcp, udp or sctp
 */
@NullMarked
public record ContainerPort(int number, String protocol) {
    private static final String TCP = "tcp";
    private static final Pattern FORM = Pattern.compile("([1-9]\\d{0,4})(?:[-/](tcp|udp|sctp))?");

    /** Reads an element of {@code Ports} in Docker's list of containers. */
    public static ContainerPort of(JsonNode port) {
        String protocol = port.path("Type").asText("");
        return new ContainerPort(port.path("PrivatePort").asInt(), protocol.isEmpty() ? TCP : protocol);
    }

    /** Parses {@code 80}, {@code 53-udp} or {@code 53/udp}. */
    public static Optional<ContainerPort> parse(String text) {
        Matcher parts = FORM.matcher(text);
        if (!parts.matches() || Integer.parseInt(parts.group(1)) > 65_535) {
            return Optional.empty();
        }
        return Optional.of(
                new ContainerPort(Integer.parseInt(parts.group(1)), parts.group(2) == null ? TCP : parts.group(2)));
    }

    /** Returns the port's name in keys: {@code 80} for TCP, otherwise a name such as {@code 53-udp}. */
    @Override
    public String toString() {
        return protocol.equals(TCP) ? String.valueOf(number) : number + "-" + protocol;
    }
}
