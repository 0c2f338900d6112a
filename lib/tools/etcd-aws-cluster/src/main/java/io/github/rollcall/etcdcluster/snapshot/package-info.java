/**
 * Reads etcd's database format, in a snapshot or in a member's file. {@code DatabaseCheck} and {@code SnapshotDigest}
 * decide whether a database is damaged. {@code SpaceNeeded} says how much disk space a backup or a restore needs.
 */
package io.github.rollcall.etcdcluster.snapshot;
