/**
 * Keeps the key of one member in etcd for {@code lbmanager announce}. {@code AnnounceDaemon} decides when the key
 * exists, and {@code AnnounceWaits} has the waits for AWS.
 */
package io.github.rollcall.lbmanager.announce;
