/** Keeps slots, locks, history and pauses in etcd or in S3. */
package io.github.rollcall.clustercron.store;
