/** Reads and verifies the database in a snapshot, and runs the work of a backup command. */
package io.github.rollcall.etcdcluster.backup.internal;
