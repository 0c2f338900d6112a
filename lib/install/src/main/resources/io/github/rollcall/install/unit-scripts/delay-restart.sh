#!/bin/sh
# Usage: delay-restart.sh UNIT
# Waits 5 seconds after elb-presence has failed, because systemd runs no command if a unit is stopped during RestartSec=.
# If the unit is stopped meanwhile, this script creates a folder, which makes the unit's next command deregister the instance.
# Runs as root in ExecStopPost=.

unit=$1

# systemd does not restart the unit after these exit codes.
case $EXIT_STATUS in 0 | 64) exit 0 ;; esac
for pause in 0 1 1 1 1 1; do
  sleep $pause
  case $(systemctl list-jobs --no-legend "$unit") in
    # Exit code 75 means that a deadline has already passed, so the stop is not delayed again.
    *" stop "*) [ "$EXIT_STATUS" = 75 ] || mkdir -p "$RUNTIME_DIRECTORY/deregister"; exit 0 ;;
  esac
done
