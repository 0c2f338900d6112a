/** Checks the command that a tool would run. */
package io.github.rollcall.process.internal.check;
