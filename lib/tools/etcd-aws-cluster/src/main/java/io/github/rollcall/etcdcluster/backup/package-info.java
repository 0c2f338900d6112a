/**
 * Takes backups, stores them in S3, and deletes the expired ones. {@code BackupService} has the steps of a backup.
 * {@code Retention} and {@code Pruner} decide which backups expire.
 */
package io.github.rollcall.etcdcluster.backup;
