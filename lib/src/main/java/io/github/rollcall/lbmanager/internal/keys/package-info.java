/** Indexes the keys in etcd by load balancer, and finds keys that have no effect. */
package io.github.rollcall.lbmanager.internal.keys;
