/**
 * Runs a cron job on one node of a fleet, and inspects and controls such jobs.
 *
 * <p>Safety rules, with their classes and tests:
 *
 * <ul>
 *   <li>Which node is the master: {@code Election}. Tested by {@code MasterElectionTest}.
 *   <li>When a standby takes a job, and what {@code --on-error} does: {@code ClusterCronService}. Tested by
 *       {@code TurnRulesTest}.
 *   <li>A job runs only if it is not paused and the store has acknowledged its claim: {@code CoordinatedRun},
 *       {@code SlotClaim}. Tested by {@code RunRulesTest}, and {@code StoreRulesTest} for both stores.
 *   <li>A standby takes a slot that another node releases: {@code CoordinatedRun}, {@code SlotClaim}. Tested by
 *       {@code RunRulesTest}, and {@code SlotCampaignTest} with a second actor.
 *   <li>Which store holds the jobs, and what depends on its kind: {@code StoreChoice}. Tested by {@code CronCheckTest},
 *       {@code S3StoreTest}.
 *   <li>A standby takes no slot while an earlier run is going, unless a cordoned master has handed it over: {@code CoordinatedRun},
 *       {@code CordonGate}. Tested by {@code StoreRulesTest}, {@code CordonedNodeTest}.
 *   <li>A lock is taken over only after it has expired by the store's clock: {@code OverlapLock}, {@code S3Lock}. Tested by
 *       {@code OverlapRulesTest}, {@code S3LockCampaignTest}.
 *   <li>Whether a shell runs the command, and which lines are refused: {@code JobCommand}. Tested by {@code JobCommandTest}.
 *   <li>To which slot a start belongs, and how late it may be: {@code Slot}, {@code CronSlot}. Tested by {@code TimeZoneTest},
 *       {@code CommandRunnerTest}.
 *   <li>Daylight saving time on the host skips no run: {@code SlotShift}. Tested by {@code SlotShiftTest}.
 *   <li>A closed pipe chooses no branch of a command line: {@code ClosedPipeGuard}. Tested by {@code CommandLinesTest}.
 *   <li>A line that is typed at a terminal displaces no scheduled run: {@code CoordinatedRun}. Tested by {@code ManualRunTest}.
 *   <li>When a job without {@code --expect-every} is overdue: {@code Schedule}. Tested by {@code ScheduleTest}.
 *   <li>A run without heartbeats is lost: {@code Heartbeat}, {@code RunReporter}. Tested by {@code StoreRulesTest}.
 *   <li>A command ends before its lock expires: {@code OrphanGuard}. Tested by {@code JobProcessTest}.
 *   <li>A run removes only a protection that it may have set: {@code ScaleInProtection}. Tested by {@code ProtectionRulesTest}.
 * </ul>
 */
package io.github.rollcall.clustercron;
