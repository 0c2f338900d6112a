/**
 * Has the work of {@code --watch} beside a running member. {@code BackupSchedule} and {@code DefragRules} decide when a
 * backup or a defragmentation is due, with the limits of {@code WatchOptions}. {@code MembershipLoop} and {@code TerminationPlan} decide how the member of a
 * terminating instance leaves.
 */
package io.github.rollcall.etcdcluster.watch;
