/** A lock in etcd that expires if its holder dies. */
package io.github.rollcall.etcd.internal.lock;
