/**
 * Publishes the Docker containers of a host in etcd, in load balancers and in DNS.
 *
 * <p>Safety rules, with their classes and tests:
 *
 * <ul>
 *   <li>Which keys and DNS records a container gets: {@code PublicationRules}. Tested by {@code PublicationRulesTest}.
 *   <li>A container's keys count as withdrawn only when etcd has confirmed it: {@code HostTraffic}, {@code KeyWriter}. Tested
 *       by {@code HostTrafficTest}, {@code KeyWriterTest}.
 *   <li>A renamed replica is withdrawn only while another replica works: {@code DrainingName}. Tested by {@code DrainingNameTest}.
 *   <li>Whether a release may start, and when a replica may stop: {@code DeploymentPlan}, {@code HandoverRule}. Tested by
 *       {@code DeploymentPlanTest}, {@code HandoverRuleTest}, {@code DeploymentSimulationTest}.
 *   <li>A release does not lose the data in a mount: {@code MountRules}. Tested by {@code MountRulesTest}.
 * </ul>
 */
package io.github.rollcall.containers;
