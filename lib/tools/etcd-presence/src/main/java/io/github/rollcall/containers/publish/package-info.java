/**
 * Keeps the keys in etcd equal to the containers' publications, and withdraws them when the host leaves service.
 * {@code KeyWriter} decides what is written. {@code HostTraffic} decides when the host counts as withdrawn.
 */
package io.github.rollcall.containers.publish;
