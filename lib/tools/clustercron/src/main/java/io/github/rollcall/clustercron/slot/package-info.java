/**
 * Decides to which slot a start belongs, and how long a node waits or retries in it. The calendar rules are in
 * {@code Slot} and {@code CronSlot}. {@code SlotShift} handles daylight saving time on the host, and
 * the default of the grace period is in {@code Grace}.
 */
package io.github.rollcall.clustercron.slot;
