/** Code that the tools share for running under systemd. */
package io.github.rollcall.process.internal;
