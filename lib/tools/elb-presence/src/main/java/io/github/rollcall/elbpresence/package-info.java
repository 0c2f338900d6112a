/**
 * Keeps this instance in its load balancers while its service runs.
 *
 * <p>Safety rules, with their classes and tests:
 *
 * <ul>
 *   <li>When elb-presence is ready, and when it gives up: {@code PresenceDaemon}, {@code Readiness}. Tested by
 *       {@code PresenceDaemonTest}.
 *   <li>Which outcome a target or a set of keys has: {@code TargetRoute}, {@code KeyRoute}. Tested by {@code TargetRouteTest},
 *       {@code KeyRouteTest}.
 *   <li>How long a stop waits by default: {@code StopRule}, {@code ServiceManager}. Tested by {@code StopRuleTest},
 *       {@code DefaultWaitsTest}.
 *   <li>An instance that is about to shut down stays out: {@code DepartureGuard}. Tested by {@code DepartureGuardTest}.
 *   <li>When a restarting host may leave, and where it stays registered: {@code TurnRule}, {@code WaitRule}. Tested by
 *       {@code TurnRuleTest}, {@code WaitRuleTest}, {@code TakeTurnsTest}, {@code TurnCampaignTest}.
 *   <li>elb-presence does not undo a removal by another client: {@code TargetRegistration}. Tested by
 *       {@code RegistrationStagesTest}.
 *   <li>A process undoes its predecessor's deregistration, whatever a read says: {@code DepartureMark}, {@code DepartureReversal}.
 *       Tested by {@code ReturnAfterDepartureTest}.
 *   <li>A cordoned member is never registered: {@code Target.register}, {@code OwnCordons}. Tested by {@code CordonedHostTest},
 *       {@code CordonCampaignTest}.
 *   <li>A second restart during an outage of AWS is recognized: {@code OutageMark}. Tested by {@code RestartInOutageTest}.
 *   <li>Which processes of the command a stop signals, and in which order: {@code DescendantRule}. Tested by
 *       {@code DescendantRuleTest}, {@code SupervisedCommandTest}.
 *   <li>Which signals to the tool's process group reach the command: {@code CommandGroup}. Tested by {@code ElbPresenceStopTest}.
 * </ul>
 */
package io.github.rollcall.elbpresence;
