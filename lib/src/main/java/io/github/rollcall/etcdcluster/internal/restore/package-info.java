/** Chooses the backup that a new cluster starts with. */
package io.github.rollcall.etcdcluster.internal.restore;
