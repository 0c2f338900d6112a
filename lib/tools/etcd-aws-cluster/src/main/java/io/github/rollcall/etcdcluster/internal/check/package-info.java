/** Checks the Auto Scaling permissions, the backup store, the disks and the programs that etcd-aws-cluster needs. */
package io.github.rollcall.etcdcluster.internal.check;
