/**
 * The options with which a tool tests its set-up instead of running.
 *
 * <p>Safety rules, with their classes and tests:
 *
 * <ul>
 *   <li>{@code --check} changes nothing and agrees with the run: {@code Checklist}, {@code Permission}. Tested by
 *       {@code CheckAgreement}, for each tool.
 *   <li>Which mistakes in a unit {@code --check-unit} reports: {@code UnitCheck}, {@code IgnoredLines}, {@code SettingsFile}, {@code RelatedUnits}.
 *       Tested by {@code UnitMistakesTest}, {@code CheckUnitBootTest}.
 * </ul>
 */
package io.github.rollcall.check;
