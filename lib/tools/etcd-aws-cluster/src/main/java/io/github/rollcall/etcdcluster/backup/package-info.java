/** Takes, stores, lists and expires the backups of an etcd cluster. */
package io.github.rollcall.etcdcluster.backup;
