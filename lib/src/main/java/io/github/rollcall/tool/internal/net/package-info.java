/** Adapts the JVM to a host without IPv4. */
package io.github.rollcall.tool.internal.net;
