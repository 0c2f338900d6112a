package io.github.rollcall.containers.replica;

import com.fasterxml.jackson.databind.JsonNode;
import io.github.rollcall.tool.IpAddress;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** An IP address or a MAC address of a container on one Docker network. */
@NullMarked
public record NetworkAddress(String network, String value) {
    /** Returns the addresses in these fields of a network's settings. Each is a JSON pointer. */
    static Stream<NetworkAddress> read(String network, JsonNode settings, String... fields) {
        return Stream.of(fields)
                .map(field -> settings.at(field).asText(""))
                .filter(text -> !text.isEmpty())
                .map(text -> Objects.requireNonNullElse(
                        IpAddress.canonical(text), text.toLowerCase(Locale.ROOT).replace('-', ':')))
                .map(value -> new NetworkAddress(network, value));
    }

    public boolean isMac() {
        return IpAddress.canonical(value) == null;
    }

    public String describe() {
        return "the " + (isMac() ? "MAC " : "") + "address " + value + " on the network " + network;
    }
}
