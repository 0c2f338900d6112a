#!/bin/sh
# Deregisters the instance if delay-restart.sh has requested it.
# Runs as the unit's user in ExecStopPost=. The arguments are the words of OPTIONS.

[ ! -d "$RUNTIME_DIRECTORY/deregister" ] ||
exec /usr/local/bin/elb-presence --deregister-only --drain-timeout "${ROLLCALL_DRAIN_TIMEOUT:-60s}" "$@"
