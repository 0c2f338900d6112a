/** Decides which keys and DNS records a container gets, without any I/O. */
package io.github.rollcall.containers.internal.rules;
