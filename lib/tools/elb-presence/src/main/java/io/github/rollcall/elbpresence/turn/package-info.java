/**
 * Decides when a restarting host may leave its load balancers, and where it stays registered. {@code TurnRule},
 * {@code WaitRule} and {@code DroppedTargets} are the rules, and {@code TurnWait} applies them.
 */
package io.github.rollcall.elbpresence.turn;
