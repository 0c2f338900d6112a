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
 *   <li>An interrupted loop does not empty a load balancer: {@code RollDetector}, {@code LastMemberGuard}. Tested by
 *       {@code RepeatedLoopTest}.
 *   <li>A record acts only in its own account: {@code AccountRule}. Tested by {@code AccountRuleTest} and {@code TwoAccountsTest}.
 *   <li>A script puts back only the members that it took out: {@code MemberLookup}, {@code ChangedMember}. Tested by
 *       {@code ScriptsWithASecondActorTest}.
 *   <li>A member whose block has failed is deregistered again: {@code RegistrationChange}, {@code BlockWatch}. Tested by
 *       {@code SafeDefaultsTest}.
 *   <li>A script records a member before it deregisters that member: {@code RegistrationChange}, {@code DeregistrationRecords}.
 *       Tested by {@code ScriptRegistrationsTest}, {@code InterruptedScriptsTest}.
 * </ul>
 */
package io.github.rollcall.script;
