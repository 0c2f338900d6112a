/** Divides time into the slots in which a job runs at most once. */
package io.github.rollcall.clustercron.internal.slot;
