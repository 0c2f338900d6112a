#!/bin/sh
# Usage: watch-start.sh UNIT started|retrying
# Watches a unit that is starting, and exits with 1 if it fails. A unit that still waits for AWS, etcd or its peers has not failed.
#
#   started   The play has just started the unit. An error that systemd retries is accepted, because a new instance or an
#             image build may not have its IAM role or its load balancer yet.
#   retrying  systemd was already restarting the unit before the play, so another such error counts as a failure.
unit=$1 history=$2
# A tool reports a usage error at once. It reports a missing role or load balancer after --startup-patience, which is 2 minutes.
if [ "$history" = retrying ]; then seconds=150; else seconds=20; fi

show() { systemctl show --value -p "$1" -- "$unit"; }

fail() {
  echo "$unit has failed; see journalctl -u $unit"
  exit 1
}

# A process that has already started can have the settings from before a repair.
earlier_start=$(show ExecMainStartTimestampMonotonic)
next_start=
while [ "$seconds" -gt 0 ]; do
  seconds=$((seconds - 1))
  # While a start is queued, the unit still has the state of its previous run.
  case $(show Job)/$(show ActiveState) in
    /active | /inactive) exit 0 ;;
    /failed) fail ;;
  esac
  if [ "$history" = retrying ] && [ "$(show ExecMainStartTimestampMonotonic)" != "$earlier_start" ]; then
    [ -n "$next_start" ] || next_start=seen seconds=150
    # 69 and 75 mean that a service is unreachable or throttles.
    case $(show ExecMainStatus) in 0 | 69 | 75) ;; *) fail ;; esac
  fi
  sleep 1
done
