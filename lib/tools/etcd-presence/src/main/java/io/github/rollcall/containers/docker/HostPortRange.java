package io.github.rollcall.containers.docker;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** The host ports from which Docker chooses one for a container's port at each start. A fixed port is a range of one. */
@NullMarked
public record HostPortRange(int first, int last) {
    /** Docker uses the kernel's ephemeral range if no host port is named. These are the kernel's defaults. */
    private static final HostPortRange EPHEMERAL = new HostPortRange(32_768, 60_999);

    private static final Pattern NAMED = Pattern.compile("([1-9]\\d{0,4})(?:-(\\d{1,5}))?");

    /** Returns the range from which a container got this host port, given the container's {@code HostConfig.PortBindings}. */
    public static HostPortRange of(JsonNode portBindings, ContainerPort port, int hostPort) {
        for (JsonNode binding : portBindings.path(port.number() + "/" + port.protocol())) {
            Matcher named = NAMED.matcher(binding.path("HostPort").asText(""));
            if (named.matches()) {
                int first = Integer.parseInt(named.group(1));
                int last = named.group(2) == null ? first : Integer.parseInt(named.group(2));
                if (first <= hostPort && hostPort <= last) {
                    return new HostPortRange(first, last);
                }
            }
        }
        return EPHEMERAL;
    }

    /** Returns the host ports that a container's {@code HostConfig.PortBindings} name without a range. */
    public static Set<Integer> fixedPorts(JsonNode portBindings) {
        return portBindings.findValuesAsText("HostPort").stream()
                .map(NAMED::matcher)
                .filter(named -> named.matches() && named.group(2) == null)
                .map(named -> Integer.valueOf(named.group(1)))
                .collect(Collectors.toSet());
    }

    public boolean overlaps(HostPortRange other) {
        return first <= other.last && other.first <= last;
    }
}
