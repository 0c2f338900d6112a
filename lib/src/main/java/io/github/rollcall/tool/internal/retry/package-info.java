/** The loop that repeats a failed request. */
package io.github.rollcall.tool.internal.retry;
