/**
 * Decides which keys, load balancer members and DNS records a container gets. {@code PublicationRules} combines the
 * rules, which do no I/O. {@code AnnounceLabels} reads the labels for load balancers, and {@code DnsRecords} has the
 * rules for DNS.
 */
package io.github.rollcall.containers.discovery;
