/**
 * Restores a backup into a member's data directory, or into a temporary etcd for a drill. {@code OriginChooser} decides
 * which data a new cluster gets. {@code RestoreStaging} ensures that etcd sees a restore completely or not at all.
 */
package io.github.rollcall.etcdcluster.restore;
