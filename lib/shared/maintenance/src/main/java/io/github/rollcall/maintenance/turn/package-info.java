/**
 * Takes members out under a cordon, and puts them back. {@code MemberRemoval} and {@code MemberReturn} have the order of the steps, and
 * {@code LastMemberRule} protects the last healthy member.
 */
package io.github.rollcall.maintenance.turn;
