/**
 * Reads the members of a load balancer or an Auto Scaling group, and decides whether this node is the master. The rule
 * is in {@code Election}, and {@code Elector} decides when to retry.
 * {@code CacheSettings} and {@code FileTrust} decide which cache is used.
 */
package io.github.rollcall.clustercron.election;
