package io.github.rollcall.clustercron.command;

import org.jspecify.annotations.NullMarked;

/**
 * Stops a command line before a closed pipe chooses one of its branches. In {@code cat FILE | grep -q WORD || COMMAND}, grep exits at
 * its first match, and SIGPIPE kills cat. Cron's shell ignores that, but {@code pipefail} counts it as a failure.
 */
@NullMarked
final class ClosedPipeGuard {
    /** The exit code of a process that SIGPIPE has killed, and of a line that the guard has stopped. */
    static final int EXIT = 141;

    /** Explains that exit code. */
    static final String HINT = "a program wrote to a closed pipe, for example after head or grep -q had exited;"
            + " let the pipe's last program read all input, as 'grep WORD >/dev/null' does";

    /**
     * Bash runs the trap on DEBUG before each command, and before the trap on EXIT. It runs the trap on ERR only if no branch depends
     * on the failure, so the line can then continue. The trap on CHLD shows that a later command has a new result. These two traps
     * define a function, because any other command would trigger the trap on DEBUG. The last argument preserves {@code $_}.
     *
     * <p>A pipe that is directly followed by {@code || true} has the same effect as under cron. The guard runs the line's own trap
     * on EXIT itself, because Bash may already be starting that trap.
     */
    private static final String TRAPS = """
            rollcall_may_branch() { return 0; }
            rollcall_check() {
              local status failure=0 before=${rollcall_command-}
              rollcall_command=$BASH_COMMAND
              for status in "${@:1:$#-1}"; do [ "$status" = 0 ] || failure=$status; done
              [ "$failure" = 141 ] || { rollcall_may_branch() { return 0; }; return 0; }
              rollcall_may_branch || return 0
              case $BASH_COMMAND in true | :)
                [[ $BASH_EXECUTION_STRING =~ \\|\\|[[:space:]]*"$BASH_COMMAND" && ! $BASH_EXECUTION_STRING =~ "$before"\\ *(&&|;\\ *then) ]] && return 0
              esac
              trap - DEBUG
              [ "$BASHPID" = $$ ] && eval "set -- $(trap -p EXIT)" || set --
              trap - EXIT
              (exit 141) || eval "${3-}"
              [ "$BASHPID" = $$ ] || kill -s PIPE $$
              exit 141
            }
            set -ET
            trap 'rollcall_may_branch() { return 0; }' CHLD
            trap 'rollcall_may_branch() { return 1; }' ERR
            trap : EXIT
            trap 'rollcall_check "${PIPESTATUS[@]}" "$_"' DEBUG
            """;

    private ClosedPipeGuard() {}

    /** Returns a script for Bash that runs the line with this guard. */
    static String around(String line) {
        return TRAPS + line;
    }
}
