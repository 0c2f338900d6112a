/**
 * Connects to etcd, and provides leases, watches, transactions and leader election.
 *
 * <p>Safety rules, with their classes and tests:
 *
 * <ul>
 *   <li>A connection that makes no progress is replaced: {@code EtcdChannel}, {@code EtcdCalls}. Tested by {@code QuietEtcdTest}.
 *   <li>A client logs in only after etcd has refused it: {@code EtcdRefusal}, {@code EtcdLogin}. Tested by {@code EtcdRefusalTest}.
 *   <li>A call with a stale token is repeated: {@code EtcdLogin}. Tested by {@code StaleTokenRetryTest}.
 *   <li>A lease counts as lost before its TTL ends: {@code Lease}. Tested by {@code LeaseRulesTest}.
 *   <li>A lock in etcd has one holder: {@code LeasedLock}. Tested by {@code LockRulesTest}.
 *   <li>An election has one leader: {@code LeaderElection}. Tested by {@code ElectionRulesTest}.
 *   <li>A desired key is not absent during a change, and returns after a lost lease: {@code LeasedKeys}. Tested by
 *       {@code LeasedKeysRulesTest}.
 *   <li>A watcher finds missed changes, and reports a restored etcd: {@code PrefixWatcher}. Tested by {@code WatcherRulesTest}.
 * </ul>
 */
package io.github.rollcall.etcd;
