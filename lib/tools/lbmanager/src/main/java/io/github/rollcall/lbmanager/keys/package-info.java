/**
 * Decides which members the keys in etcd ask for. {@code DesiredMembers} is the rule for the two classes, {@code
 * KeyIndex} applies it to each load balancer, and {@code VanishedKeys} handles keys that disappear during a gap in the
 * watch.
 */
package io.github.rollcall.lbmanager.keys;
