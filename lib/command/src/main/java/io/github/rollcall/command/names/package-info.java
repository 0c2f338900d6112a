/** Finds the fleet or the host that a name on the command line stands for. */
package io.github.rollcall.command.names;
