/**
 * Reads the Auto Scaling group and the state of its instances. {@code ScalingGroup} decides which instances found a
 * cluster, and whether a member's instance is gone.
 */
package io.github.rollcall.etcdcluster.group;
