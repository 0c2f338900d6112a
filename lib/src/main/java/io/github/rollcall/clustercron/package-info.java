/** Runs a cron job on one node of a fleet, and inspects and controls such jobs. */
package io.github.rollcall.clustercron;
