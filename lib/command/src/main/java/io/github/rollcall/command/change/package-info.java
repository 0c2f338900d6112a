/** The subcommands {@code take-out}, {@code put-back} and {@code roll}: their options, their commands and what they print. */
package io.github.rollcall.command.change;
