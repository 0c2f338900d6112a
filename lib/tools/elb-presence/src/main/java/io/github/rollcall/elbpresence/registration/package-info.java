/**
 * Decides when the instance is in service in a target, and when it has left. {@code TargetRegistration} and {@code
 * Readiness} have the rules for joining, and {@code TargetRoute} has those for leaving.
 * {@code DepartureGuard} keeps an instance out that is about to shut down. The modes that exit after one
 * step are here too.
 */
package io.github.rollcall.elbpresence.registration;
