/**
 * The clock, retries, plain HTTP and the exit of the process, which all packages share.
 *
 * <p>Safety rules, with their classes and tests:
 *
 * <p>How a failed request is repeated, and how a long wait polls AWS: {@code Retry}, {@code Backoff}, {@code Polling}. Tested
 * by {@code RetryTest}, {@code PollingTest}.
 */
package io.github.rollcall.tool.internal;
