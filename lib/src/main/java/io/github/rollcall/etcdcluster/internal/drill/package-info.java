/** Restores a backup in a temporary folder and starts a temporary etcd from it. */
package io.github.rollcall.etcdcluster.internal.drill;
