/**
 * Reads the cordons of the regions in which lbmanager has load balancers. {@code CordonWatch} follows them for the daemon, {@code
 * CordonLookup} reads them once for a command, and {@code PendingRead} decides how long both wait. The rules for cordoned members are in
 * the package {@code reconcile}.
 */
package io.github.rollcall.lbmanager.cordon;
