/** Describes the load balancers for the status page, the metrics and {@code lbmanager status}. */
package io.github.rollcall.lbmanager.internal.status;
