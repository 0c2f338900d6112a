/** Decides which replica may change load balancers, and when it starts and stops. */
package io.github.rollcall.lbmanager.internal.leadership;
