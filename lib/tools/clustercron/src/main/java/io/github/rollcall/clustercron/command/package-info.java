/**
 * Runs the command of a job on this node, and stops its processes. {@code JobCommand} decides whether a shell runs it.
 * {@code CommandRunner} has the rules for timeouts, retries, signals and the exit code.
 */
package io.github.rollcall.clustercron.command;
