/**
 * A cordon keeps an instance, or some of its members, out of service until somebody ends it. It is stored in the instance's EC2 tags.
 *
 * <p>{@code CordonTags} is the format, and {@code CordonReader} reads it. {@code Cordon.covers} is the rule for which members stay out,
 * {@code Cordon.run} tells whether a script still works under a cordon, and {@code CordonTimes} has the times that make a cordon safe.
 * {@code CordonRead} decides which cordons apply after a failed read. {@code HostAddresses} in the parent package matches a member to its instance.
 */
package io.github.rollcall.loadbalancer.internal.cordon;
