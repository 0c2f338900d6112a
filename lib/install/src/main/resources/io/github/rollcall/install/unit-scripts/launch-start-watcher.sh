#!/bin/sh
# Usage: launch-start-watcher.sh UNIT SERVICE
# Runs watch-start.sh in a temporary unit, if elb-presence has recorded a restart during an outage of AWS.
# Runs as root in ExecStartPre=.

PATH=/usr/bin:/bin; IFS=:
unit=$1 service=$2

# A drop-in can add state directories, which systemd separates with colons.
for folder in $STATE_DIRECTORY; do
  [ ! -e "$folder/.restarted-in-outage" ] || exec systemd-run --quiet --no-block --collect -p DefaultDependencies=no \
    --description "Watch for a restart of $unit" --setenv WATCHED_RUN="$INVOCATION_ID" "${0%/*}/watch-start.sh" "$unit" "$service"
done
