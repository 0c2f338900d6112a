/**
 * Combines the disk, the group and the probes into one {@code ClusterView}, on which every {@code Decision} depends.
 * {@code SchemeRules} chooses between http and https, and {@code ObservationAge} decides when a view is too old to act
 * on.
 */
package io.github.rollcall.etcdcluster.observe;
