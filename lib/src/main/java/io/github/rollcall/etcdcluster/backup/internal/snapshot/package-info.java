/** Checks that a file is a complete and undamaged etcd snapshot. */
package io.github.rollcall.etcdcluster.backup.internal.snapshot;
