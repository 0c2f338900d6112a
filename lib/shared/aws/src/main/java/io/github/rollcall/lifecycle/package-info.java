/**
 * Follows the notices of EC2 and Auto Scaling, and completes lifecycle hooks.
 *
 * <p>Safety rules, with their classes and tests:
 *
 * <ul>
 *   <li>The order of withdrawal, drain, linger and hook: {@code ServiceSequence}, {@code LeaveSteps}. Tested by
 *       {@code ServiceSequenceTest}, and {@code WayOutTest} for each caller.
 *   <li>Which {@code LeaveOutcome} completes a hook, and the exit code: {@code LeavePolicy}. Tested by
 *       {@code ServiceSequenceTest}.
 *   <li>The state of the departure from one route, and what a recheck leads to: {@code RouteDeparture}. Tested by
 *       {@code RouteDepartureTest}, {@code ServiceSequenceTest}.
 *   <li>Which time counts against {@code --drain-timeout}: {@code DrainClock}. Tested by {@code RouteDepartureTest},
 *       {@code ChangedWorldTest}.
 *   <li>Only a recent observation completes a termination hook: {@code Recency}, applied by {@code RouteDeparture} and
 *       {@code HookDriver}. Tested by {@code RouteDepartureTest}, {@code SecondActorTest}.
 *   <li>How long a failing withdrawal is retried: {@code Withdrawal}, {@code LeaveLimits}. Tested by
 *       {@code ServiceSequenceTest}.
 *   <li>A soft drain applies only without a notice, and ends early only if no member can serve: {@code LeaveLimits},
 *       {@code EmptyTargetProbe}. Tested by {@code SoftDrainTest}.
 *   <li>Only the sequence and etcd's membership loop report that an instance is out: {@code LeaveSteps},
 *       {@code MembershipLoop}. Tested by {@code PackagesTest}.
 *   <li>When a hook needs a heartbeat or its completion: {@code HookRules}. Tested by {@code HookRulesTest}.
 *   <li>Which notices take an instance out of service, and which of them a hook implies: {@code NoticeRules},
 *       {@code HookNotices}. Tested by {@code NoticeReaderTest}.
 * </ul>
 */
package io.github.rollcall.lifecycle;
