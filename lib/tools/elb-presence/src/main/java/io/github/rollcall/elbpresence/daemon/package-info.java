/**
 * Keeps the instance registered while the service runs, and supervises the command. {@code PresenceDaemon} decides
 * when the tool is ready or gives up, and {@code DescendantRule} decides which processes a stop signals.
 */
package io.github.rollcall.elbpresence.daemon;
