#!/bin/sh
# Usage: watch-turn.sh UNIT SERVICE
# Tells elb-presence whether its unit restarts or stops, because only a restart waits for its turn. Runs as root in ExecStop=.
# It creates the file /run/rollcall-restart-ID or /run/rollcall-stop-ID for the tool.
# During the wait, it also starts the backends that systemd holds back until the service has restarted.
# SERVICE is the unit of the server, which can be UNIT itself. A backend is a service that SERVICE is ordered after.

PATH=/usr/bin:/bin
own_unit=$1 service=$2
started_early=
left_to_systemd=

# Prints the properties $1 of the unit $2.
show() {
  systemctl show --value -p "$1" -- "$2"
}

# systemctl quotes and escapes unusual unit names. This filter turns them into patterns that list-jobs accepts.
quoted_names_as_patterns() {
  tr -d "\"" | tr -c "[:alnum:][:space:]:_.@-" "*"
}

# Lists the jobs of the units that the properties $1 of the unit $2 name.
jobs_of_related() {
  related=$(show "$1" "$2") || return
  echo "$related" | quoted_names_as_patterns | xargs -r systemctl list-jobs --no-legend --full --
}

is_service_down() {
  activity=$(show ActiveState "$service") || return
  [ "$activity" != active ]
}

# A failed query does not count as a final stop.
is_final_stop() {
  own_job=$(systemctl list-jobs --no-legend "$own_unit") || return
  case $own_job in
    *" restart "*) [ "$service" != "$own_unit" ] && is_service_down ;;
    *) true ;;
  esac
}

exit_if_final_stop() {
  is_final_stop || return
  : >"/run/rollcall-stop-$INVOCATION_ID"
  exit 0
}

# Succeeds if the word $1 is in the list $2.
is_among() {
  case " $2 " in
    *" $1 "*) true ;;
    *) false ;;
  esac
}

# The status is 9 after SIGKILL, and 143 if the program has exited in response to SIGTERM.
was_killed() {
  is_among "$(show ExecMainStatus "$1")" "9 143"
}

# Succeeds if the process of the unit $1 has exited successfully without being stopped. ExecMainCode=1 means a normal exit.
is_finished_task() {
  case $(show Restart "$1")/$(show Result "$1")/$(show ExecMainCode "$1") in
    always/* | on-success/*) return 1 ;;
    */success/1) ;;
    *) return 1 ;;
  esac
  process_exited=$(show ExecMainExitTimestampMonotonic "$1")
  unit_began_to_stop=$(show ActiveExitTimestampMonotonic "$1")
  [ "$process_exited" -le "$unit_began_to_stop" ]
}

# Succeeds if the stop of the service will delete a runtime directory of the unit $1.
would_lose_runtime_directory() {
  [ "$(show RuntimeDirectoryPreserve "$service")" = no ] || return
  for deleted in $(show RuntimeDirectory "$service"); do
    for own in $(show RuntimeDirectory "$1"); do
      case $own/ in
        "$deleted"/*) return 0 ;;
      esac
    done
  done
  false
}

# A backend gets one early start, because more could exhaust its start limit.
can_start_early() {
  ! is_among "$1" "$started_early" || return
  case $(show Type "$1")/$(show SubState "$1") in
    oneshot/* | /*) return 1 ;;
    */dead | */failed | */auto-restart*) ;;
    *) return 1 ;;
  esac
  ! is_finished_task "$1" || return
  ! would_lose_runtime_directory "$1" || return
  blockers=$(jobs_of_related After,Conflicts,ConflictedBy "$1") || return
  [ -z "$blockers" ]
}

# Prints the names of the backends that it has started.
start_held_backends() {
  jobs_of_related After "$service" | while read -r job unit type state; do
    case $unit/$type/$state in
      *.service/*start/waiting) ;;
      *) continue ;;
    esac
    [ -n "$(show Job "$service")" ] || continue
    can_start_early "$unit" || continue
    # Somebody may have replaced the job since it was listed, for example with a stop.
    [ "$(show Job "$unit")" = "$job" ] || continue
    echo "starting $unit now, because it would stay down until $service has restarted" >&2
    systemctl start --no-block --job-mode=ignore-dependencies -- "$unit" || continue
    printf " %s" "$unit"
  done
}

# The early start has used up the job of a backend. If the backend fails, this function queues one new start in the normal order.
queue_failed_backends() {
  for backend in $started_early; do
    [ -n "$(show Job "$service")" ] || return
    ! is_among "$backend" "$left_to_systemd" || continue
    progress=$(show SubState "$backend")/$(show Job "$backend")
    case $progress in
      # Stop watching a backend that has failed or has a new job, such as a stop by an operator.
      running/?* | failed/) left_to_systemd="$left_to_systemd $backend" ;;
    esac
    [ "$progress" = failed/ ] || continue
    ! was_killed "$backend" || continue
    echo "$backend has failed, and starts again when $service has stopped"
    systemctl start --no-block --job-mode=ignore-requirements -- "$backend"
  done
}

# Succeeds if elb-presence has recorded that it takes no turns in this run. systemd separates state directories with colons.
takes_no_turns() (
  IFS=:
  for folder in ${STATE_DIRECTORY:-}; do
    [ -f "$folder/.takes-no-turns" ] && grep -qsxF "$INVOCATION_ID" "$folder/.takes-no-turns" && return
  done
  false
)

watch_wait() {
  while [ -d "/proc/$MAINPID" ]; do
    exit_if_final_stop
    queue_failed_backends
    started_early=$started_early$(start_held_backends)
    sleep 1
  done
}

! takes_no_turns || exit 0
exit_if_final_stop
# systemd has read the settings again for this script. The tool leaves each target that they no longer name.
printf '%s\n' "${ELB_NAME:-}" "${TARGET_GROUP:-}" >"/run/rollcall-restart-$INVOCATION_ID"

# systemd sends SIGTERM when this script returns. The watcher must continue, because a stop can still replace the restart.
trap "" TERM
watch_wait &
