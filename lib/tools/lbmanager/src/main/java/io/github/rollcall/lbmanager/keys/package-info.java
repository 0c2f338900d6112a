/** Indexes the keys in etcd by load balancer, finds keys that have no effect, and imports keys from etcd's v2 API. */
package io.github.rollcall.lbmanager.keys;
