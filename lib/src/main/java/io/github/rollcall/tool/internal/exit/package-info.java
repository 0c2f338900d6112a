/** Ends the process of a script that does not extend {@code Tool}. */
package io.github.rollcall.tool.internal.exit;
