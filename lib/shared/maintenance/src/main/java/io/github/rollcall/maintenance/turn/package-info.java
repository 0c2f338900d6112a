/**
 * Takes members out under a cordon, and puts them back. Each round of {@code TurnLoop} reads a {@code RegionSnapshot}, lets the pure {@code
 * TurnPlanner} decide for each {@code Turn}, and has {@code StepRunner} make the requests. {@code TurnCall} runs the turns of {@code
 * takeOut}, {@code whileOut} and {@code putBack}.
 *
 * <p>Safety rules, with their classes and tests:
 *
 * <ul>
 *   <li>The last healthy member stays in service: {@code LastMemberRule}. Tested by {@code LastMemberRuleTest}.
 *   <li>Neither an interrupted loop nor two operators empty a load balancer: {@code LastMemberGuard}. Tested by {@code RepeatedLoopTest}
 *       and {@code CordonScriptsTest}.
 *   <li>A member is recorded, and its cordon is visible, before it is deregistered: {@code CordonPlanner}. Tested by {@code
 *       InterruptedScriptsTest}.
 *   <li>No work starts before the drain has ended: {@code DrainPlanner}. Tested by {@code ScriptRegistrationsTest} and {@code
 *       RollDrainTest}.
 *   <li>A turn ends only its own cordon and those of failed runs: {@code TakeoverRule}, {@code ReturnPlanner}. Tested by {@code
 *       CordonScriptsTest} and {@code ScriptsWithASecondActorTest}.
 *   <li>A member whose work has failed is deregistered again: {@code TurnPlanner}. Tested by {@code SafeDefaultsTest}.
 *   <li>A run that has lost its cordon changes nothing on that host: {@code CordonLeases}, {@code TurnPlanner}. Tested by {@code
 *       RollOwnershipTest} and {@code RollCampaignTest}.
 * </ul>
 */
package io.github.rollcall.maintenance.turn;
