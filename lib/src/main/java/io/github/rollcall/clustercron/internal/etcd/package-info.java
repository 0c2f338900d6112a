/** Keeps slots, locks, history and pauses in etcd. */
package io.github.rollcall.clustercron.internal.etcd;
