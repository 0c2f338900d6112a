/** Keeps the keys in etcd equal to what the rules have decided. */
package io.github.rollcall.containers.internal.publish;
