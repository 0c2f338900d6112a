/** The HTTP client for all requests that no SDK sends. */
package io.github.rollcall.tool.internal.http;
