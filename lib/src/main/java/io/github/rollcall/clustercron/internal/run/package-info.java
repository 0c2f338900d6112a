/** Runs the command of a job, and stops its processes. */
package io.github.rollcall.clustercron.internal.run;
