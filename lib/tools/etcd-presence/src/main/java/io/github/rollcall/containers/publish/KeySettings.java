package io.github.rollcall.containers.publish;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Where and how the keys of containers are kept.
 *
 * @param root the path of the keys, including the prefix
 * @param names the containers that were selected by name, or none for all containers
 * @param ttl the TTL of the leases
 * @param interval the longest time between two checks that the keys still exist
 */
@NullMarked
public record KeySettings(String root, List<String> names, Duration ttl, Duration interval) {}
