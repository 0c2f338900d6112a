/**
 * Decides when a restarting host may leave its load balancers, and where it stays registered. {@code TurnRule} and
 * {@code WaitRule} are the rules, and {@code TurnWait} applies them.
 */
package io.github.rollcall.elbpresence.turn;
