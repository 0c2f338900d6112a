/**
 * Reads the cordons of the regions in which lbmanager has load balancers. {@code CordonWatch} decides when they are read and how
 * long a step waits for them. The rules for cordoned members are in the package {@code reconcile}.
 */
package io.github.rollcall.lbmanager.cordon;
