/**
 * Runs a cron job on one node of a fleet, and inspects and controls such jobs.
 *
 * <p>Safety rules, with their classes and tests:
 *
 * <ul>
 *   <li>Which node is the master: {@code MasterElection}. Tested by {@code MasterElectionTest}.
 *   <li>When a standby takes a job, and what {@code --on-error} does: {@code ClusterCronService}. Tested by
 *       {@code TurnRulesTest}.
 *   <li>A job runs only if it is not paused and the store has acknowledged its claim: {@code CoordinatedRun},
 *       {@code SlotClaim}. Tested by {@code RunRulesTest}, and {@code StoreRulesTest} for both stores.
 *   <li>A standby takes a slot that another node releases: {@code CoordinatedRun}, {@code SlotClaim}. Tested by
 *       {@code RunRulesTest}, and {@code SlotCampaignTest} with a second actor.
 *   <li>Which store holds the jobs, and what depends on its kind: {@code StoreChoice}. Tested by {@code CronCheckTest},
 *       {@code S3StoreTest}.
 *   <li>Every version derives the same name for a job: {@code CronJob}. Tested by {@code CronJobTest}.
 *   <li>To which slot a start belongs, and how late it may be: {@code Slot}, {@code CronSlot}. Tested by {@code TimeZoneTest},
 *       {@code CommandRunnerTest}.
 *   <li>A run without heartbeats is lost: {@code Heartbeat}, {@code RunReporter}. Tested by {@code StoreRulesTest}.
 *   <li>A command ends before its lock expires: {@code OrphanGuard}. Tested by {@code JobProcessTest}.
 *   <li>A run removes only a protection that it may have set: {@code ScaleInProtection}. Tested by {@code ProtectionRulesTest}.
 * </ul>
 */
package io.github.rollcall.clustercron;
