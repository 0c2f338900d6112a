/**
 * Reports the start and the exit code of a run to a monitoring service. {@code Ping} decides how long a report may
 * delay the exit, and {@code PingUrl} keeps the URL out of messages.
 */
package io.github.rollcall.clustercron.ping;
