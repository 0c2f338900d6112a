/** The daemon that runs next to an etcd member: backups, defragmentation and departures. */
package io.github.rollcall.etcdcluster.upkeep;
