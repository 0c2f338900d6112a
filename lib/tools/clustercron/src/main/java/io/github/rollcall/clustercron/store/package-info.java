/**
 * Keeps slots, locks, history and pauses in etcd or in S3. {@code StoreChoice} chooses the store, and {@code JobKeys}
 * and {@code StoreLayout} name the keys. {@code OverlapLock} and {@code S3Lock} are the locks. {@code Sweep} and
 * {@code JobObjects} decide which objects in S3 may be deleted.
 */
package io.github.rollcall.clustercron.store;
