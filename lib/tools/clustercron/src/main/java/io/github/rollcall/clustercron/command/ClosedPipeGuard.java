package io.github.rollcall.clustercron.command;

import java.util.stream.Collectors;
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
     * Bash runs the trap on DEBUG before each command, and before the trap on EXIT. The last argument of the check preserves
     * {@code $_}. After a closed pipe, the line continues in these cases:
     *
     * <ul>
     *   <li>Bash has run the trap on ERR, so no branch depends on the failure. The trap on CHLD shows that a later command has a new
     *       result. These two traps define a function, because any other command would trigger the trap on DEBUG.
     *   <li>In Bash's own listing of the line, a plain semicolon or {@code || true} follows the pipe. Bash runs no trap on ERR in a
     *       group that is tested, and the line may have replaced that trap. Its own trap must not be inherited by subshells.
     *   <li>The pipe is inside a subshell or a function, which {@code || true} follows.
     *   <li>The failed command is an assignment such as {@code A=$(ls | head -1)}. The next command follows it directly, or the listing
     *       tests neither it nor a later subshell. Bash runs no trap for a subshell, so that could be the command that has failed.
     *   <li>The failed command is not in the listing, for example because {@code eval} runs it, and no subshell is tested. This does not
     *       apply to the last command of a file or function that the line has called.
     *   <li>The failed command has no pipe of its own, and the line has no subshell. Cron's shell sees that failure too.
     * </ul>
     *
     * <p>In a function, or in a file that the line reads with {@code .}, the listing of that function or file applies.
     *
     * <p>The guard runs the line's own trap on EXIT itself, because Bash may already be starting that trap.
     */
    private static final String TRAPS = """
            rollcall_may_branch() { return 0; };
            rollcall_is_untested() {
              local pipe="$1 | $2" rest;
              [[ $rollcall_line = *"$pipe"* ]] || pipe="| $2";
              rest=${rollcall_line//"$pipe;"$'\\n'}; rest=${rest//"$pipe || true"}; rest=${rest//"$pipe || :"};
              [[ $rest != "$rollcall_line" && $rest != *"$pipe"* ]];
            };
            rollcall_is_harmless_command() {
              local line=${rollcall_line//$'\\n'};
              [[ $line = *"$1"* && $line != *"| $1"* ]] || return 1;
              [[ $1 != *"|"* && $line != *" )"* ]] || [[ $line = *"$1;"*( )?(if |while |until )"$BASH_COMMAND"* ]] ||
                { [[ $1 = *"|"* && $line != *"$1"@( &&| \\|\\||; then|; do |*( )\\}| \\))* ]] && ! rollcall_tests_subshell "${line#*"$1"}"; };
            };
            rollcall_tests_subshell() { [[ $1 = *"( "*" )"@( &&| \\|\\||; then|; do )* ]]; };
            rollcall_check() {
              local -; set +a;
              local status failure=0 first=${rollcall_earlier-} last=${rollcall_command-} depth=${rollcall_depth-1};
              [ "$BASH_COMMAND" = "$last" ] || { rollcall_earlier=$last; rollcall_command=$BASH_COMMAND; rollcall_depth=${#FUNCNAME[@]}; };
              for status in "${@:1:$#-1}"; do [ "$status" = 0 ] || failure=$status; done;
              [[ $failure = 141 && -o pipefail && ( $# = 2 || $status = 0 ) ]] || { rollcall_may_branch() { return 0; }; return 0; };
              rollcall_may_branch || return 0;
              [[ ${FUNCNAME[1]-} != source || ! -f ${BASH_SOURCE[1]} ]] ||
                local rollcall_line=$(eval "rollcall_listed() { $(<"${BASH_SOURCE[1]}")"$'\\n}'; declare -f rollcall_listed);
              [[ ${FUNCNAME[1]-source} = source ]] || local rollcall_line=$(declare -f "${FUNCNAME[1]}");
              if [[ $rollcall_line != *"$last"* && ( $depth = 1 || ${#FUNCNAME[@]} != 1 ) ]];
              then ! rollcall_tests_subshell "$rollcall_line";
              elif [ $# = 2 ];
              then [[ ( $BASH_COMMAND = true || $BASH_COMMAND = : ) && $rollcall_line = *"|| $BASH_COMMAND"* && $rollcall_line != *") &&"* ]] ||
                rollcall_is_harmless_command "$last";
              else rollcall_is_untested "$first" "$last";
              fi && { rollcall_may_branch() { return 1; }; return 0; };
              return 1;
            };
            rollcall_exit() {
              trap - DEBUG;
              [ "$BASHPID" = $$ ] && eval "set -- $(trap -p EXIT)" || set --;
              trap - EXIT;
              (exit 141) || eval "${3-}";
              [ "$BASHPID" = $$ ] || kill -s PIPE $$;
              exit 141;
            };
            set -T;
            [[ $rollcall_line = *trap*ERR* ]] || set -E;
            trap 'rollcall_may_branch() { return 0; }' CHLD;
            trap 'rollcall_may_branch() { return 1; }' ERR;
            trap : EXIT;
            trap '{ rollcall_check "${PIPESTATUS[@]}" "$_"; } 2>/dev/null || rollcall_exit' DEBUG;
            """;

    private ClosedPipeGuard() {}

    /** Returns a script for Bash that runs the line with this guard. The line keeps its line number. */
    static String around(String line) {
        String function = "rollcall_listed() { " + line + "\n}";
        String quoted =
                "$'" + function.replace("\\", "\\\\").replace("'", "\\'").replace("\n", "\\n") + "'";
        return "rollcall_line=$(eval " + quoted + " 2>/dev/null; declare -f rollcall_listed); "
                + TRAPS.lines().map(String::strip).collect(Collectors.joining(" ")) + " " + line;
    }
}
