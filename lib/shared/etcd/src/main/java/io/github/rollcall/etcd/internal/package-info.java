/** Locks, streams, alarm names and the checks of the connection to etcd. */
package io.github.rollcall.etcd.internal;
