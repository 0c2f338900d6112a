package io.github.rollcall.etcdcluster.health;

import io.github.rollcall.process.Status.Level;
import org.jspecify.annotations.NullMarked;

/**
 * A condition that has not caused an outage yet.
 *
 * @param problem what was observed, without a final period
 * @param remedy what the operator should do, without a final period
 */
@NullMarked
public record Risk(Level level, String problem, String remedy) {}
