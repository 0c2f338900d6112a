/** Decides whether a member is drained or in service, and polls until it is. */
package io.github.rollcall.loadbalancer.internal.traffic;
