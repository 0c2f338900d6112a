/** Waits until the members of announced keys are observed in service or drained. */
package io.github.rollcall.membership.internal;
