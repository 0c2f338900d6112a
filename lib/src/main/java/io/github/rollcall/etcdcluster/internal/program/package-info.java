/** Finds the installed etcd programs and their versions. */
package io.github.rollcall.etcdcluster.internal.program;
