#!/bin/sh
# Usage: hand-over.sh UNIT SERVICE UNUSED [--only-while-active]
# Leaves the keys in etcd for the next process, if only this unit restarts. Runs as root in ExecStop=.
# The tool does not handle SIGUSR1, so that signal ends it before it can withdraw its keys.
# If this script sends no signal, systemd sends SIGTERM, and the tool withdraws the keys as usual.
# The tool reports its TTL and its linger in the unit's status. UNUSED stays in the units,
# because systemd can abandon a running command if a reload changes its line.
# SERVICE gets the traffic of the keys. With --only-while-active, the keys are withdrawn if SERVICE is not active.

PATH=/usr/bin:/bin
unit=$1 service=$2 condition=${4-}
handover="/run/rollcall-handover-$unit"

# Prints a property of this unit.
show() {
  systemctl show --value -p "$1" "$unit"
}

# systemctl quotes and escapes unusual unit names. This filter turns them into patterns that list-jobs accepts.
quoted_names_as_patterns() {
  tr -d "\"" | tr -c "[:alnum:][:space:]:_.@-" "*"
}

# Succeeds if this unit restarts, and no unit that it is ordered after stops or restarts. It fails if a query fails.
restarts_alone() {
  [ -n "$MAINPID" ] && [ -d "/proc/$MAINPID" ] || return
  systemctl list-jobs --no-legend "$unit" | grep -q " restart " || return
  [ "$condition" != --only-while-active ] || systemctl is-active --quiet "$service" || return
  earlier=$(show After) || return
  jobs=$(echo "$earlier" | quoted_names_as_patterns | xargs -r systemctl list-jobs --no-legend --) || return
  ! echo "$jobs" | grep -qE " (stop|restart) "
}

# Prints the duration $1 in whole seconds, or $2 if it is invalid or below a second. systemd-analyze prints microseconds in line 2.
seconds() {
  systemd-analyze timespan "$1" 2>/dev/null | sed -n "2s/.*: \(.*\)....../\1/p" | grep . || echo "$2"
}

withdraw_because() {
  echo "withdrawing the keys, because $1"
  exit 0
}

# If the next process fails, nothing withdraws the old keys. The modification time of $handover says when they have expired and drained.
# A temporary unit delays a stop of the service until that time, or until ExecStartPost= deletes the file.
# With KillSignal=SIGCONT, a stop of the temporary unit waits for its loop to end.
guard_service() {
  touch -d "$drain seconds" "$handover" || return
  # At shutdown, lbmanager, the network and the services that precede this unit must also outlast the drain.
  held="lbmanager.service network-online.target $(show After | tr " " "\n" | grep -x "[[:alnum:]:_.@-]*[.]service" | xargs)"
  systemd-run --quiet --no-block --collect --unit "rollcall-drain-$INVOCATION_ID" --description "Drain of the old keys of $unit" \
    -p PartOf="$service" -p After="$service" -p After="$held" -p KillSignal=SIGCONT -p TimeoutStopSec=$((drain + 5)) /bin/sh -c \
    "while find \"$handover\" -newermt now 2>/dev/null | grep -q . && systemctl is-active --quiet \"$service\"; do sleep 1; done" || return
  # The temporary unit needs its order only for a stop. Its start must not wait for lbmanager.
  systemctl start --no-block --job-mode=ignore-dependencies "rollcall-drain-$INVOCATION_ID" 2>/dev/null || true
}

restarts_alone || exit 0
stop_timeout=$(seconds "$(show TimeoutStopUSec)" 180)
reported=$(show StatusText | sed -n "s/.*; ttl=\([0-9]\{1,9\}\)s linger=\([0-9]\{1,9\}\)s$/\1 \2/p")

# A later ExecStop= would expect a running tool. With another Type=, the file would be deleted before the next process is ready.
show ExecStop | tail -n 1 | grep -qF /hand-over.sh || withdraw_because "a drop-in has added ExecStop="
show Type | grep -q notify || withdraw_because "a drop-in has changed Type="
# After a notice, the status that the tool reports to systemd begins with "absent". AbsentStatus defines that word.
! show StatusText | grep -q "^absent" || withdraw_because "the instance has a notice"
[ -n "$reported" ] || withdraw_because "the tool has not reported its TTL and its linger"
# The old keys can get traffic for this many seconds, including a margin.
drain=$((${reported% *} + ${reported#* } + 2))
[ "$drain" -lt "$stop_timeout" ] || withdraw_because "TimeoutStopSec= does not exceed $drain seconds"

# Check again after a second, because the job of another unit can arrive later than the job of this unit.
if guard_service && sleep 1 && restarts_alone; then
  echo "keeping the keys for the next process"
  kill -USR1 "$MAINPID"
else
  rm -f "$handover"
fi
