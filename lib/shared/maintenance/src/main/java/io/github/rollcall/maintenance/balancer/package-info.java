/** Finds the load balancers that a script names, and reads their members. It changes nothing. */
package io.github.rollcall.maintenance.balancer;
