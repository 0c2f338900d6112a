/** Lists the load balancers of a region, and finds the fleet that a name on the command line stands for. */
package io.github.rollcall.script.internal.fleet;
