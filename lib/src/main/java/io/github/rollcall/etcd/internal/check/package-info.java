/** Checks etcd's certificates, endpoints, quorum and permissions. */
package io.github.rollcall.etcd.internal.check;
