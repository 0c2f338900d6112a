/** Runs the work of a one-shot backup command, with retries and a prompt stop. */
package io.github.rollcall.etcdcluster.backup.internal.command;
