/** Compares each load balancer with its keys, plans the next step and applies it. */
package io.github.rollcall.lbmanager.reconcile;
