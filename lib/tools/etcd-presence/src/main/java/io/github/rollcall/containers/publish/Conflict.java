package io.github.rollcall.containers.publish;

import org.jspecify.annotations.NullMarked;

/**
 * A problem of a container that shows only together with the keys of other containers or hosts.
 *
 * @param container the container's name
 * @param subject the load balancer or the DNS name that is affected
 * @param sentence what is wrong, and the remedy
 */
@NullMarked
public record Conflict(String container, String subject, String sentence) {}
