/**
 * Runs the tasks that end: a start, a departure, a promotion and the search for endpoints. {@code ClusterJoiner}
 * observes, decides and takes one step at a time. {@code Bootstrap} has the founders' handshake, and
 * {@code MemberChanges} guards each change of a member.
 */
package io.github.rollcall.etcdcluster.start;
