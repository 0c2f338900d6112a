/** What a node publishes on its peer port, and how it reads the peer ports of other nodes. */
package io.github.rollcall.etcdcluster.internal.observe;
