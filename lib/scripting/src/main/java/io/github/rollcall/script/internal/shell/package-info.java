/** Runs JShell on a terminal, and runs JShell scripts with exit codes. */
package io.github.rollcall.script.internal.shell;
