package io.github.rollcall.loadbalancer;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A member's health, together with the other ports on which the same instance or address is registered. Immutable.
 *
 * @param own the health on the member's own port
 * @param otherPorts the other ports in ascending order, without those that are being drained
 */
@NullMarked
public record PortHealth(MemberHealth own, List<Integer> otherPorts) {}
