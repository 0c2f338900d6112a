#!/bin/sh
# Starts etcd-presence. Runs as the unit's user in ExecStart=. The arguments are the words of PRESENCE.
# LEAVE_ON has a list of notices. It takes precedence over LEAVE, which has the whole option.

[ -z "$LEAVE_ON" ] || { LEAVE=; set -- --leave-on "$LEAVE_ON" "$@"; }

# shellcheck disable=SC2086 # LEAVE has an option and its value.
exec /usr/local/bin/etcd-presence $LEAVE "$@"
