/** The subcommands of {@code rollcall} that change a fleet: {@code take-out}, {@code put-back} and {@code roll}. */
package io.github.rollcall.command.change;
