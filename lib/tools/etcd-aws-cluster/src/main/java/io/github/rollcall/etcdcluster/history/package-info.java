/**
 * Decides to which cluster each stored backup belongs, and which backup is a group's latest. {@code BackupResolver} has
 * that choice, and {@code Succession} decides what a new backup records. {@code LegacyBackups} orders the backups that
 * record no history.
 */
package io.github.rollcall.etcdcluster.history;
