/**
 * Compares each load balancer with its keys, plans the next step and applies it. {@code Planner},
 * {@code RemovalPlanner}, {@code SuccessorRule}, {@code CordonRule} and {@code RoomRule} are the rules, and
 * {@code ReconcileLoop} schedules the work.
 */
package io.github.rollcall.lbmanager.reconcile;
