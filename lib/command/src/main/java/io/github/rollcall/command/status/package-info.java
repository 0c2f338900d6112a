/**
 * The command {@code rollcall status}, which only reads. {@code FleetStatus} reads the subjects concurrently, and each subject
 * fills a {@code StatusSection}. The rules for load balancers, absent hosts and cordons are pure functions of a {@code RegionView}.
 * The other subjects call the rules of their tools.
 */
package io.github.rollcall.command.status;
