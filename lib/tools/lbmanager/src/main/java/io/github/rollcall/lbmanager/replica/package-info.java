/**
 * Decides whether this replica may change load balancers, and keeps lbmanager's records in etcd. {@code Leadership},
 * {@code Activation} and {@code StepDownPolicy} have the rules for a leader, and {@code EtcdRestoreGuard} has those
 * for a restored etcd.
 */
package io.github.rollcall.lbmanager.replica;
