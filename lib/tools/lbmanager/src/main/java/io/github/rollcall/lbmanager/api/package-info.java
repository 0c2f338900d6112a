/** Reads and changes classic load balancers, target groups and Route 53 records through one interface. */
package io.github.rollcall.lbmanager.api;
