/** Observes every member and certificate of a cluster, and finds the risks that an operator should know about. */
package io.github.rollcall.etcdcluster.upkeep.internal;
