/** Decides how a node founds, restores, joins or leaves the etcd cluster of its Auto Scaling group. */
package io.github.rollcall.etcdcluster;
