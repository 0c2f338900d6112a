/**
 * Decides a node's next step from one observation, and derives etcd's parameters. {@code StartRules} has the rules for
 * a start, and {@code MemberRules} has those for a running cluster. {@code Preflight} refuses a start that would fail
 * or would harm other members.
 */
package io.github.rollcall.etcdcluster.decide;
