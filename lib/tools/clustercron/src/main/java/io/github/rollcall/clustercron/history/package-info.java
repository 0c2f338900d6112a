/**
 * Describes the recorded runs of a job, and decides which state follows from them. {@code JobStatus} has the rules for
 * recording, and {@code Job} has the rules for the states. {@code JobReport} and {@code JobMetrics} print them.
 */
package io.github.rollcall.clustercron.history;
