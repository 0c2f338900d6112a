/** Writes etcd's parameters to a file or to standard output. */
package io.github.rollcall.etcdcluster.internal.output;
