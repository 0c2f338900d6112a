/** Reads and changes the members of classic load balancers and target groups. */
package io.github.rollcall.loadbalancer;
