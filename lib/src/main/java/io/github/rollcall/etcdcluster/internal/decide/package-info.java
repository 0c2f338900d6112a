/** The decisions that the rules for a node can reach. */
package io.github.rollcall.etcdcluster.internal.decide;
