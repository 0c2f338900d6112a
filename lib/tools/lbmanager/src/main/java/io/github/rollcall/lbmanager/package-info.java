/**
 * The commands of lbmanager, which synchronizes the members of load balancers with keys in etcd.
 *
 * <p>Safety rules, with their classes and tests:
 *
 * <ul>
 *   <li>Which step lbmanager takes next, and which removals it holds back: {@code Planner}, {@code RemovalPlanner}, {@code ChangeRules}. Tested by
 *       {@code ChangePlanTest}, {@code LoadBalancerReconcilerTest}, {@code DnsReconcilerTest}.
 *   <li>The members from before the first key stay: {@code ManagedRecord}. Tested by {@code ExistingMembersTest}.
 *   <li>Replaced members stay until a successor is in service: {@code SuccessorRule}, {@code NewMembers}. Tested by
 *       {@code SuccessorRuleTest}, {@code ReplacedMembersTest}, {@code ReplacementCampaignTest}.
 *   <li>A cordoned member is not registered, replaces nobody and is not forgotten: {@code CordonRule}, {@code CordonWatch}. Tested by
 *       {@code CordonedMembersTest}, {@code CordonWatchTest}, {@code ReplacementCampaignTest}.
 *   <li>Polls of health delay no change, do not stop the resync, and are discarded after a change: {@code HealthPoll}, {@code
 *       RequestBudget}. Tested by {@code RequestSharesTest}, {@code HealthPollTest}, {@code RequestBudgetTest}.
 *   <li>Which members leave a full load balancer, and when: {@code RoomRule}. Tested by {@code FullBalancerReconcilerTest}.
 *   <li>A read that may lag does not prove that a member is absent: {@code ReadLag}. Tested by
 *       {@code LoadBalancerReconcilerTest}.
 *   <li>A replaced or restored etcd suspends removals: {@code EtcdRestoreGuard}. Tested by {@code EtcdRestoreGuardTest}.
 *   <li>Only a leader that has read the current keys makes changes: {@code Leadership}, {@code Activation}. Tested by
 *       {@code ActivationTest}, {@code LbManagerHaTest}.
 *   <li>A leader that cannot read AWS steps down: {@code StepDownPolicy}. Tested by {@code StepDownPolicyTest}.
 *   <li>An import changes only the keys that it has written: {@code V2Plan}. Tested by {@code V2PlanTest}.
 * </ul>
 *
 * <p>The tests' simulation has two replicas, kill -9, etcd partitions, AWS's request limits and reads that lag by up to 8 seconds.
 * Its largest fleet has 10 classic load balancers and 10 target groups with 1,000 members each, and 10 domain names with 400
 * addresses each.
 */
package io.github.rollcall.lbmanager;
