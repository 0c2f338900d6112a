/** Decides when a member is drained or in service, and checks load balancers and the permissions to use them. */
package io.github.rollcall.loadbalancer.internal;
