/**
 * Models the replicas of a Compose service. {@code ReplicaReader} applies the daemon's rules to an inspected container,
 * and {@code ReplicaPreview} predicts a replica that does not exist yet.
 */
package io.github.rollcall.containers.replica;
