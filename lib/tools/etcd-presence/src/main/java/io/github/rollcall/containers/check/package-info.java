/**
 * Has the rows of {@code etcd-presence --check} for containers, addresses, ports, key prefixes and load balancers. Each
 * class judges one of these subjects, and only reads.
 */
package io.github.rollcall.containers.check;
