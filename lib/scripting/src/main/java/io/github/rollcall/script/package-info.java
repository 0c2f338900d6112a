/**
 * The entry point for operators' scripts and for JShell.
 *
 * <pre>{@code
 * var rc = Rollcall.open();
 * rc.unhealthy("tg/api").forEach(System.out::println);
 * rc.takeOut("i-0123456789abcdef0");
 * rc.run("./repair", "i-0123456789abcdef0");
 * rc.putBack("i-0123456789abcdef0");
 * }</pre>
 *
 * <p>{@link io.github.rollcall.script.Rollcall} has all methods, and the records are their results.
 *
 * <p>Safety rules, with their classes and tests:
 *
 * <ul>
 *   <li>A script keeps the last healthy member in service: {@code LastMemberRule}. Tested by {@code LastMemberRuleTest}.
 *   <li>Neither an interrupted loop nor two operators empty a load balancer: {@code LastMemberGuard}. Tested by
 *       {@code RepeatedLoopTest} and {@code CordonScriptsTest}.
 *   <li>A block ends only its own cordon and those of failed runs: {@code TakeoverRule}, {@code ReturnPlanner}. Tested by
 *       {@code CordonScriptsTest} and {@code ScriptsWithASecondActorTest}.
 *   <li>A member whose block has failed is deregistered again: {@code TurnPlanner}. Tested by {@code SafeDefaultsTest}.
 *   <li>A script records a member before it deregisters that member: {@code CordonPlanner}. Tested by {@code InterruptedScriptsTest}.
 *   <li>A script that has lost its cordon changes nothing on that host: {@code CordonLeases}. Tested by {@code RollOwnershipTest}.
 * </ul>
 */
package io.github.rollcall.script;
