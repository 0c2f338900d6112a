/** Connects to etcd, and provides leases, watches, transactions and leader election. */
package io.github.rollcall.etcd;
