/** Waits for load balancers when the host joins, leaves or stops, and reports the progress to the lifecycle hooks. */
package io.github.rollcall.containers.internal.drain;
