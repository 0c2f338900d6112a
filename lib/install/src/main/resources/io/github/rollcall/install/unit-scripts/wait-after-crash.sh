#!/bin/sh
# Usage: wait-after-crash.sh UNIT SERVICE
# Keeps the instance registered while systemd restarts a crashed service. Runs as root in ExecStop=.
# If the service returns, this script kills the tool, which therefore cannot deregister. Otherwise the normal stop follows.

unit=$1 service=$2

# Prints a property of the service.
app() { systemctl show --value -p "$1" "$service"; }

[ -n "$MAINPID" ] && [ "$(app Restart)" != no ] || exit 0
started=$(systemctl show --value -p ExecMainStartTimestampMonotonic "$unit"); restarts=$(app NRestarts); previous=

# shellcheck disable=SC2034,SC2086 # The variable only counts the polls, and MAINPID is a number.
for second in $(seq 120); do
  current=$(app SubState)/$(app Job)
  case $current in
    # A service that is older than the tool has not crashed. A newer service must be running in two consecutive polls.
    running/) [ "$(app ActiveEnterTimestampMonotonic)" -gt "$started" ] || exit 0
      [ "$previous" != running/ ] || { kill -KILL $MAINPID; exit 0; } ;;
    # Do not wait for a RestartSec= of a minute or more, or for a service that keeps crashing.
    auto-restart/) case $(app RestartUSec) in *min* | *[hdwy]*) exit 0 ;; esac
      [ "$(app NRestarts)" -lt $((restarts + 3)) ] || exit 0 ;;
    # The service is starting, or systemd is cleaning up after the crash.
    start*/* | stop*/ | final*/) ;;
    # This is a normal stop or restart.
    running/* | exited/*) exit 0 ;;
    # Any other state can be a transition, so it ends the wait only if it lasts for two polls.
    *) [ "$previous" != "$current" ] || exit 0 ;;
  esac
  previous=$current; sleep 1
done
