/** Reads the members of a load balancer or an Auto Scaling group, from AWS or from the cache, and elects the master. */
package io.github.rollcall.clustercron.election;
