#!/bin/sh
# Delays a stop that interrupts a handover, until the old keys have expired and drained. Runs as root in ExecStopPost=.
# hand-over.sh has stored that time as the modification time of the file.

PATH=/usr/bin:/bin

# A restart does not wait. If the service is down, a wait cannot save any request.
must_wait() {
  find "/run/rollcall-handover-%n" -newermt now 2>/dev/null | grep -q . || return
  systemctl list-jobs --no-legend "%n" | grep -q " stop " && systemctl is-active --quiet "@SERVICE@"
}

! must_wait || echo "the restart was interrupted; waiting until the old keys have expired and drained"
while must_wait; do sleep 1; done
