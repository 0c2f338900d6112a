/** Runs child processes, and publishes a daemon's status over HTTP and to systemd. */
package io.github.rollcall.process;
