/** Checks the access to the backup store. */
package io.github.rollcall.etcdcluster.backup.internal.check;
