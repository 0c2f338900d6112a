/**
 * Runs a command on the hosts of a fleet while each has its turn. In each round of {@code FleetRoll}, {@code FleetViewReader} reads the fleet,
 * and the pure {@code RollPlanner} decides which turns start, wait or stop.
 *
 * <p>Safety rules, with their classes and tests:
 *
 * <ul>
 *   <li>Which hosts get a turn, and what leaves: {@code FleetSurvey}. Tested by {@code RollRulesTest}.
 *   <li>A roll that cannot succeed changes nothing: {@code RollOutline}. Tested by {@code RollRulesTest}.
 *   <li>No command starts while a finished host fails: {@code HarmRule}. Tested by {@code RollRulesTest}.
 *   <li>A roll succeeds only if every host that serves has had the command and is healthy: {@code RollPlanner}. Tested by {@code
 *       RollCampaignTest}.
 * </ul>
 */
package io.github.rollcall.maintenance.roll;
