/**
 * Decides how a node founds, restores, joins or leaves the etcd cluster of its Auto Scaling group.
 *
 * <p>Safety rules, with their classes and tests:
 *
 * <ul>
 *   <li>Whether a node founds, joins, restarts or waits: {@code StartRules}. Tested by {@code VerdictTableTest}.
 *   <li>Only a member with its own data starts despite broken backup settings or without the metadata service:
 *       {@code DependencyRules}. Tested by {@code DependencyRulesTest}, {@code BrokenSettingsTest}.
 *   <li>A cluster is founded only after every instance confirms that it has no data: {@code BootstrapRules}. Tested by
 *       {@code BootstrapRulesTest}.
 *   <li>No cluster is founded beside the keys of Debian's etcd: {@code PackageData}. Tested by {@code PackageDataTest}.
 *   <li>An existing cluster never changes its scheme unasked: {@code SchemeRules}. Tested by {@code SchemeRulesTest},
 *       {@code DefaultSchemeTest}.
 *   <li>A leftover {@code ETCD_FORCE_NEW_CLUSTER} does not remove a working quorum: {@code ForcedStartRules}. Tested by
 *       {@code ForcedStartRulesTest}.
 *   <li>Founders agree on one cluster, and restore nothing while a former member may serve: {@code Bootstrap},
 *       {@code FormerCluster}. Tested by {@code FoundingRulesTest}.
 *   <li>A member is changed only if it is still as it was observed: {@code MemberChanges}. Tested by
 *       {@code MemberChangeRulesTest}.
 *   <li>A member leaves or is removed only if a quorum remains: {@code MemberRules}. Tested by {@code MemberRulesTest}.
 *   <li>An instance whose member cannot leave is backed up, and is held while it may have the last copy:
 *       {@code TerminationPlan}. Tested by {@code TerminationPlanTest}.
 *   <li>A member of a terminating instance tries to leave for as long as the machine runs: {@code MembershipLoop}. Tested by
 *       {@code MembershipLoopTest}, {@code MembershipSimulationTest}.
 *   <li>Which backup a restore, a drill and a check choose: {@code BackupResolver}. Tested by {@code HistoryTest},
 *       {@code StoreModelTest}.
 *   <li>Which histories have been replaced, also if the backups do not record it: {@code Lineage}, {@code LegacyBackups}.
 *       Tested by {@code LineageRulesTest}, {@code StoreModelTest}.
 *   <li>Which history numbers contradict each other: {@code MergedStores}. Tested by {@code LineageRulesTest},
 *       {@code StoreModelTest}.
 *   <li>Which backups expire: {@code Retention}, {@code Pruner}. Tested by {@code RetentionTest}, {@code BackupRulesTest}.
 *   <li>When a backup is due: {@code BackupSchedule}. Tested by {@code ScheduleRulesTest}.
 *   <li>A damaged database is not accepted as a backup: {@code DatabaseCheck}. Tested by {@code DatabaseCheckTest}.
 *   <li>etcd sees a restore completely or not at all: {@code RestoreStaging}. Tested by {@code RestoreStagingTest}.
 * </ul>
 *
 * <p>A response from a peer port may have at most 256 KiB, which is enough for about 100 members.
 */
package io.github.rollcall.etcdcluster;
