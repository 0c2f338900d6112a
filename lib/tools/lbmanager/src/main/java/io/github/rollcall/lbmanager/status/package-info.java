/**
 * Shows the state of the load balancers in the status page, the metrics, {@code status} and {@code plan}. It changes
 * nothing. {@code HealthOnDemand} decides when health is read.
 */
package io.github.rollcall.lbmanager.status;
