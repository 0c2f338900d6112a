/** Decides whether this replica may change load balancers, and reports its status. */
package io.github.rollcall.lbmanager.replica;
