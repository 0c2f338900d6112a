/** Keeps the keys in etcd equal to what the rules have decided, and withdraws them when the host leaves service. */
package io.github.rollcall.containers.internal.publish;
