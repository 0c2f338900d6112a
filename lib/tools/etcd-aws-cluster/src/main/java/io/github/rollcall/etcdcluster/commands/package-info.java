/**
 * Creates the services for a command line, so that a run and its check use the same ones. {@code BackupSource} decides
 * which members {@code --backup} contacts, and {@code ClusterCommands} decides for which group a drill runs.
 */
package io.github.rollcall.etcdcluster.commands;
