#!/bin/sh
# Runs watch-start.sh in a temporary unit, if elb-presence has recorded a restart during an outage of AWS.
# Runs as root in ExecStartPre=. $1 is the text of watch-start.sh.

PATH=/usr/bin:/bin; IFS=:

# A drop-in can add state directories, which systemd separates with colons.
for folder in $STATE_DIRECTORY; do
  [ ! -e "$folder/.restarted-in-outage" ] || exec systemd-run --quiet --no-block --collect -p DefaultDependencies=no \
    --description "Watch for a restart of %n" --setenv WATCHED_RUN="$INVOCATION_ID" /bin/sh -c "$1"
done
