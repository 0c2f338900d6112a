#!/bin/sh
# Usage: watch-start.sh UNIT SERVICE
# Runs watch-turn.sh if the unit is stopped or restarted while it is still starting, because systemd then skips ExecStop=.
# Runs as root in a temporary unit. WATCHED_RUN is the invocation ID of the start.

PATH=/usr/bin:/bin
unit=$1

# Succeeds if the watched invocation is still the current one, and its state matches the pattern $1.
is_in_state() {
  [ "$(echo "$shown" | grep -cxE "InvocationID=$WATCHED_RUN|SubState=($1)")" = 2 ]
}

# Wait for the end of the start. A failed query is repeated.
until shown=$(systemctl show -p InvocationID -p SubState "$unit") && ! is_in_state "start|start-pre"; do sleep 1; done

# If the file exists, the start has finished between two polls, and systemd has run ExecStop= itself.
is_in_state stop-sigterm && [ ! -e "/run/rollcall-restart-$WATCHED_RUN" ] || exit 0

# A drop-in may have removed the command.
systemctl show -p ExecStop "$unit" | grep -qF watch-turn.sh || exit 0

MAINPID=$(systemctl show --value -p MainPID "$unit") INVOCATION_ID=$WATCHED_RUN
export MAINPID INVOCATION_ID
# The script gets this script's arguments. It runs in this shell, so that the temporary unit can wait for its watcher.
# shellcheck source=/dev/null
. "${0%/*}/watch-turn.sh"
wait
