/**
 * Describes this node's settings and its installed etcd. {@code ClusterOptions} validates the options, and
 * {@code EtcdPort} decides whether the variables ask for TLS. {@code EtcdPaths} decides whether etcd can write its data
 * and its logs.
 */
package io.github.rollcall.etcdcluster.node;
