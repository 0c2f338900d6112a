/** Keeps the key of one member in etcd for {@code lbmanager announce}. */
package io.github.rollcall.lbmanager.announce;
