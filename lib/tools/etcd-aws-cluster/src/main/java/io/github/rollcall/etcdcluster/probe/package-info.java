/**
 * Finds out what responds on the client port and the peer port of an address, and serves this node's own offer.
 * {@code ProbeResult} classifies the responses, and {@code PeerTls} chooses the certificates for peer ports.
 */
package io.github.rollcall.etcdcluster.probe;
