#!/bin/sh
# Usage: wait-for-old-keys.sh UNIT SERVICE
# Delays a stop that interrupts a handover, until the old keys have expired and drained. Runs as root in ExecStopPost=.
# hand-over.sh has stored that time as the modification time of the file.

PATH=/usr/bin:/bin
unit=$1 service=$2

# A restart does not wait. If the service is down, a wait cannot save any request.
must_wait() {
  find "/run/rollcall-handover-$unit" -newermt now 2>/dev/null | grep -q . || return
  systemctl list-jobs --no-legend "$unit" | grep -q " stop " && systemctl is-active --quiet "$service"
}

! must_wait || echo "the restart was interrupted; waiting until the old keys have expired and drained"
while must_wait; do sleep 1; done
