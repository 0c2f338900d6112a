/**
 * Decides whether this node may run a job now, whichever store holds the job. {@code CoordinatedRun} has the order of
 * the pause, the lock, the slot and the record, and {@code SlotClaim} has the rules of a claim. {@code JobStore} is
 * what they need from a store.
 */
package io.github.rollcall.clustercron.coordination;
