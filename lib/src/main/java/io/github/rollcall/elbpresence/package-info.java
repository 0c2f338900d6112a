/** Keeps this instance in its load balancers while its service runs. */
package io.github.rollcall.elbpresence;
