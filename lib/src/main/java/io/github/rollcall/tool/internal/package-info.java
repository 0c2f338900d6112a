/** The clock, retries, plain HTTP and the exit of the process, which all packages share. */
package io.github.rollcall.tool.internal;
