/**
 * Makes the single calls for this instance in one load balancer, which is a {@code Target}. {@code DepartureMark} remembers a
 * deregistration for the next process, and {@code TimingOptions} has the timeouts.
 * {@code StopRule} chooses the waits of a stop.
 */
package io.github.rollcall.elbpresence.targets;
