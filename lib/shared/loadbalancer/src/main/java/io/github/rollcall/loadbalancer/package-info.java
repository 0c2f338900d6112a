/**
 * Reads and changes the members of classic load balancers and target groups.
 *
 * <p>Safety rules, with their classes and tests:
 *
 * <ul>
 *   <li>What "drained" and "in service" mean: {@code TrafficRule}, polled by {@code PollLoop}. Tested by
 *       {@code TrafficRuleTest}.
 *   <li>When a response is too early to trust, and when a drain is presumed: {@code TrafficWatch}, {@code DrainDelay}. Tested
 *       by {@code TrafficWatchTest}.
 * </ul>
 */
package io.github.rollcall.loadbalancer;
