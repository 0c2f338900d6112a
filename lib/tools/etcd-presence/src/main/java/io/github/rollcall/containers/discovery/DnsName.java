package io.github.rollcall.containers.discovery;

import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * A service name under which a container has DNS records.
 *
 * @param service the first label of the name, such as {@code db}
 * @param project the label of the container's Compose project, if it has one
 * @param isExplicit whether a label or a variable has chosen the name. Containers share such a name on purpose.
 */
@NullMarked
public record DnsName(String service, Optional<String> project, boolean isExplicit) {}
