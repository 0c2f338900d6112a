#!/bin/sh
# Runs watch-turn.sh if the unit is stopped or restarted while it is still starting, because systemd then skips ExecStop=.
# Runs as root in a temporary unit. WATCHED_RUN is the invocation ID of the start.
# systemd expands this text again for the temporary unit, so do not write a variable with braces.

# Succeeds if the watched invocation is still the current one, and its state matches the pattern $1.
is_in_state() {
  [ "$(echo "$shown" | grep -cxE "InvocationID=$WATCHED_RUN|SubState=($1)")" = 2 ]
}

# Wait for the end of the start. A failed query is repeated.
until shown=$(systemctl show -p InvocationID -p SubState "%n") && ! is_in_state "start|start-pre"; do sleep 1; done

# If the file exists, the start has finished between two polls, and systemd has run ExecStop= itself.
is_in_state stop-sigterm && [ ! -e "/run/rollcall-restart-$WATCHED_RUN" ] || exit 0

# Read watch-turn.sh from the loaded unit. The appended "wait" keeps the temporary unit active until that watcher exits.
skipped=$(systemctl show -p ExecStop "%n" | sed -n "/rollcall-restart-/s|.*=/bin/sh -c \(.*\) ; ignore_errors=.*|\1|p" | tail -n 1)
MAINPID=$(systemctl show --value -p MainPID "%n") INVOCATION_ID=$WATCHED_RUN /bin/sh -c "$skipped wait"
