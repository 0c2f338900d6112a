/** Publishes the Docker containers of a host in etcd, in load balancers and in DNS. */
package io.github.rollcall.containers;
