/**
 * Reads and changes classic load balancers, target groups and Route 53 records through {@code LoadBalancerApi}. {@code
 * RequestBudget} limits the request rate, and {@code BatchSplitter} isolates a member that AWS rejects.
 */
package io.github.rollcall.lbmanager.api;
