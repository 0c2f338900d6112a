/** Checks load balancers and target groups, and the permissions to use them. */
package io.github.rollcall.loadbalancer.internal.check;
