#!/bin/sh
# Replaces the replicas of a Compose service without a gap.
#
# Deprecated: use etcd-presence deploy instead. See docs/deploy-script.md.
#
# During a deployment, the labels of the empty volume PROJECT_SERVICE_deploying record the original number of replicas.
# If that volume is pruned and the deployment is then interrupted, the next run keeps the increased number.

# Lists of container IDs are split into words on purpose.
# shellcheck disable=SC2086
set -eu

newline='
'
refusals=docs/etcd-presence-reference.md#if-a-deployment-is-refused
nothing_in_service="no replica is known to be in service in one target"
adoption=docs/guides/compose.md#moving-a-live-service

usage() {
  cat <<'END'
Usage: deploy.sh SERVICE

Replaces the replicas of a Compose service without a gap. Run it in the folder of compose.yaml. If it is interrupted, run it again.
The service needs a health check that fails while /dev/shm/draining exists. It may name a range of host ports, but no fixed port.
If you start the service with -f, --env-file or -p, set the same values in COMPOSE_FILE, COMPOSE_ENV_FILES or COMPOSE_PROJECT_NAME.
By default, it pulls or builds only a missing image. To update an image, first run docker compose build SERVICE or docker compose pull SERVICE.

  JOIN_SECONDS    how long the load balancer needs to send traffic to a new target (default: 60)
  DRAIN_SECONDS   how long requests still arrive after a target is deregistered (default: 30)
  VERIFY_TRAFFIC  whether the old replicas stay until AWS shows a new replica in service: yes or no (default: yes)

Exit codes: 0 deployed, 1 failed, 64 usage error, 75 AWS showed no new replica in service, 78 refused.
END
}

say() {
  echo "deploy.sh: $1" >&2
}

fail() {
  say "$1"
  trap - EXIT
  exit "${2:-1}"
}

# A shell handles a signal during wait, but not during a command in the foreground.
pause() {
  sleep "$1" 9<&- &
  sleeper=$!
  wait "$sleeper" || exit
  sleeper=
}

# Sets health to healthy, failing (healthy, but its last check failed), starting, or down.
inspect() {
  state=$(docker inspect --format '{{.State.Status}} {{with .State.Health}}{{.Status}} {{.FailingStreak}}{{end}}' "$1") || exit
  case $state in
    "running healthy 0") health=healthy ;;
    "running healthy "*) health=failing ;;
    "running starting "*) health=starting ;;
    *) health=down ;;
  esac
}

# Sets serving to those of the given containers that are healthy. It waits for each health check that is undecided.
find_serving() {
  serving=
  for candidate; do
    inspect "$candidate"
    while [ "$health" = starting ] || [ "$health" = failing ]; do
      pause 1
      inspect "$candidate"
    done
    [ "$health" != healthy ] || serving="$serving $candidate"
  done
}

all_serve() {
  find_serving "$@"
  [ $# -gt 0 ] && [ "$serving" = " $*" ]
}

# An interrupted run may have withdrawn replicas. They must serve again if too few others are healthy.
undo_earlier_markers() {
  find_serving $old
  [ "$(echo $serving | wc -w)" -lt "$replicas" ] || return 0
  for container in $old; do docker exec "$container" rm -f /dev/shm/draining 2>/dev/null || true; done
}

# No container uses the record's volume, so docker volume prune may have removed it.
remove_record() {
  docker volume rm --force "$record" >/dev/null
}

# Shows why a replica has failed. Its log can contain secrets, so it goes to a file that only this user can read.
keep_evidence() {
  result=$(docker inspect --format '{{$last := ""}}{{with .State.Health}}{{range .Log}}
    {{- $last = printf "%s(exit code %v)" .Output .ExitCode}}{{end}}{{end}}{{$last}}' "$1" | tail -n 5)
  case $result in "" | "(exit code 0)") ;; *) say "the last health check of a new replica ended with: $result" ;; esac
  log=$(mktemp "${TMPDIR:-/tmp}/${project}_$service.log.XXXXXX") || return 0
  timeout 20 docker logs --tail 10000 "$1" >"$log" 2>&1 || say "warning: docker logs failed"
  say "the log of a new replica is in $log"
}

# Makes the old replicas serve again, removes the new replicas that are not needed, and fails.
roll_back() {
  for container in $marked; do
    docker exec "$container" rm -f /dev/shm/draining || say "cannot remove /dev/shm/draining in $container"
  done
  # If an old replica was withdrawn or deregistered, the service needs the healthy new replicas.
  kept=
  if [ -n "$may_have_taken_over" ] || { [ -n "$marked" ] && ! all_serve $old; }; then
    find_serving $new
    kept=$serving
  fi
  [ -z "$failed" ] || keep_evidence "$failed"
  for container in $new; do
    case $kept in
      *"$container"*) ;;
      *) docker rm --force "$container" >/dev/null ;;
    esac
  done
  [ -z "$is_resumed" ] || [ -n "$marked" ] || undo_earlier_markers
  [ -z "$adopted" ] || explain_registration_by_hand
  [ -z "$marked$is_resumed$kept" ] || fail "$1; $unfinished" "${2:-1}"
  remove_record
  if ! any_old_replica_works; then
    outcome="no old replica is healthy"
  elif [ -n "$adopted" ]; then
    outcome="the old replicas still run"
  elif printf '%s\n' "$new_targets" | grep -Eq '/single([/", ]|$)'; then
    outcome="class single may have deleted the old replicas' keys; if they get no traffic, restart them"
  elif [ -n "$was_idle" ]; then
    outcome="the old replicas still run, but one of their targets had none of them in service"
  else
    outcome="the old replicas still serve"
  fi
  fail "$1; the new replicas were removed, and $outcome" "${2:-1}"
}

# A running replica without a health check counts too.
any_old_replica_works() {
  find_serving $old
  [ -z "$serving" ] || return 0
  for container in $old; do
    inspect "$container"
    [ "$state" != "running " ] || return 0
  done
  return 1
}

fixed_ports() {
  docker inspect --format '{{range .HostConfig.PortBindings}}{{range .}}{{println .HostPort}}{{end}}{{end}}' "$@" | grep -xE '[0-9]+' | sort -u
}

# A new registration in AWS would not last, because lbmanager keeps managing a load balancer after its last key is deleted.
explain_registration_by_hand() {
  port=$(fixed_ports $adopted)
  group=$(printf '%s\n' "$new_targets" | grep -oE 'alb/[a-z0-9-]+/[A-Za-z0-9-]+' | sort -u)
  case $port in "" | *"$newline"*) port=PORT ;; esac
  case ${reason:-} in *"does not exist"*) group= ;; esac
  case $group in "" | *"$newline"*) group=alb/REGION/TARGET_GROUP ;; esac
  say "warning: if the old replicas were registered by hand, lbmanager may have deregistered them; \
to restore the registration, write its key, as in: etcdctl put /lbManager/$group/multiple/INSTANCE_ID:$port ''; \
delete that key before the next deployment, as in $adoption"
}

require_new_replicas() {
  all_serve $new && return
  for container in $new; do
    case $serving in *"$container"*) ;; *) failed=$container ;; esac
  done
  roll_back "the new replicas are not healthy"
}

# Sets labels to one line NAME="WORD" for each word in these containers' labels that can be a target, because it has a slash.
# Sets targets to the lines that announce the containers.
read_labels() {
  labels=$(docker inspect --format '{{range $name, $value := .Config.Labels}}{{printf "%s=%q\n" $name $value}}{{end}}' "$@") || exit
  # A name with one typing error still has one of our two words.
  # Users switch a label off by adding text around its name, or a # before its target.
  labels=$(printf '%s\n' "$labels" | awk -F= 'tolower($1) ~ /rollcall|announce/ {
    if (tolower($1) ~ /[._#-]rollcall\.|\.announce[._-][a-z]+$/) next
    if (index($1, "/")) print
    count = split(substr($0, length($1) + 2), word, /[", ]|\\[nrt]/)
    for (i = 1; i <= count; i++) if (index(word[i], "/") && word[i] !~ /^#/) print $1 "=\"" word[i] "\""
  }')
  targets=$(printf '%s\n' "$labels" | grep -E '^rollcall\.([^=]+\.)?announce=') || true
}

# Sets new_targets, and these variables:
#   added_labels  the labels that this release adds and that ask for traffic, even if their name or value is mistyped
#   adopted       the old replicas that were never announced, if the new replicas are announced
compare_labels() {
  unannounced=
  for container in $old; do
    read_labels "$container"
    [ -n "$targets" ] || unannounced="$unannounced $container"
  done
  # The last old replica is not one of an unfinished deployment, which can have the same mistake.
  original_labels=$labels
  read_labels $new
  new_targets=$targets
  added_labels=$({ printf '%s\n' "$labels" | grep -E '(alb|elb|route53)/.+/(multiple|single)' || true; printf '%s\n' "$targets"; } |
    grep -vxF -e "$original_labels") || true
  [ -z "$new_targets" ] || adopted=$unannounced
}

# Succeeds if these labels can make each replica a member. A classic load balancer has the whole host as its member.
has_own_members() {
  case $1 in *alb/* | *route53/*) ;; *) false ;; esac
}

unit_property() {
  systemctl show --property "$1" lbmanager.service 2>/dev/null | sed -n "s/^$1=\(.\)/\1/p"
}

# Prints those options of the running lbmanager whose names match a pattern.
running_options() {
  tr '\0' ' ' 2>/dev/null <"/proc/$(unit_property MainPID)/cmdline" | grep -oE " --?($1)[ =][^ ]+" | sed 's/^ -*/--/'
}

# Sets callers, and the unit's program and options. They are kept once AWS has responded, because lbmanager can stop during the deployment.
find_callers() {
  callers=as_deployer
  lbmanager=$(unit_property ExecStart | sed -n 's|^{ path=\(.*/lbmanager\) ; argv.*|\1|p')
  [ -n "$lbmanager" ] && [ "$(unit_property ActiveState)" = active ] || return 0
  callers="as_lbmanager as_deployer"
  # Without these options of the unit, a command would use another account, route or etcd.
  unit_options=$(running_options 'profile|region|endpoint-url|aws-timeout|instance-id')
  etcd_options=$(running_options 'config-path|endpoints|etcd-host|cacert|cert|key|user')
}

# Runs a command with the lbmanager unit's access to AWS, which needs root. Only systemd can read the unit's files.
as_lbmanager() (
  set -f
  set -- "$@" $unit_options
  names=Environment
  [ "$(unit_property DynamicUser)" = yes ] || names="$names User Group SupplementaryGroups"
  properties=$(
    for name in $names; do unit_property $name | sed "s/^/--property=$name=/"; done
    unit_property EnvironmentFiles | sed 's/\(.*\) (.*/--property=EnvironmentFile=-\1/'
    env | sed -nE 's/^DOCKER_(HOST|CONTEXT|CONFIG|TLS_VERIFY|CERT_PATH)=/--setenv=&/p'
  )
  case $properties in *--property=User=*) properties="$properties$newline--property=SupplementaryGroups=docker" ;; esac
  IFS=$newline
  exec systemd-run --quiet --wait --pipe --collect --no-ask-password $properties -- "$@"
)

# The deployer's profile may belong to another account, or expire during the deployment.
as_deployer() {
  env -u AWS_PROFILE -u AWS_DEFAULT_PROFILE "$@"
}

run_lbmanager() (
  set -f
  as_lbmanager timeout 300 "$lbmanager" "$@" $etcd_options 2>&1 </dev/null 9<&-
)

# Succeeds if the rows of lbmanager's table show a health for one of the given containers. The first argument is a pattern.
rows_show() {
  wanted=$1
  shift
  for container; do
    members=$(docker port "$container" | while read -r mapping; do
      for host in $instance $(hostname -I 2>/dev/null); do echo "$host:${mapping##*:}"; done
    done)
    [ -n "$members" ] ||
      members=$(docker inspect --format '{{range .NetworkSettings.Networks}}{{.IPAddress}} {{.GlobalIPv6Address}} {{end}}' "$container")
    for member in $members; do
      ! printf '%s\n' "$rows" | tr -d '[]' | grep -Eq " $member(:[0-9]+)? +(yes|no) +yes +($wanted)" || return 0
    done
  done
  return 1
}

# A target that could not be read has one row, without a member.
is_health_known() {
  printf '%s\n' "$report" | grep -q '^LOAD BALANCER ' || return
  ! printf '%s\n' "$rows" | grep -E '^[^ ]+ +[^ ]+ +- ' | grep -qv ' empty$' || return
  ! rows_show 'unknown|-' $new $old
}

# Succeeds if all members are instance IDs, which only the instance's account can register. An address can be in any account.
stays_in_one_account() {
  set -- $new
  [ -n "$(docker port "$1")" ] && ! printf '%s\n' "$old_targets" "$new_targets" | grep -Eq 'route53/|/(multiple|single)/ip'
}

# Succeeds if this release asks for a new target group, but lbmanager has registered it nowhere. 77 means that a target is unreadable.
is_release_unregistered() {
  rows=$report
  case $code:$added_labels in 77:* | *:) return 1 ;; esac
  case $new_targets in *elb/*) return 1 ;; esac
  stays_in_one_account && ! rows_show . $new
}

# Takes the place of etcd-presence --status if that command cannot verify. It sets the results of ask_aws.
ask_lbmanager() {
  # The dry run prints a key that ends with the ID of this instance.
  [ -n "$instance" ] || instance=$(run_lbmanager announce --dry-run elb/us-east-1/any/multiple | sed -n 's,^would put .*/,,p')
  code=0
  report=$(run_lbmanager status) || code=$?
  # If the replicas publish a port, a domain name has the whole host as its member.
  set -- $new $old
  if [ -n "$(docker port "$1")" ]; then types=alb; else types='alb|route53/[^/]+'; fi
  targets=$new_targets
  if [ -z "$new" ] || is_release_unregistered; then targets=$targets$newline$old_targets; fi
  verdict=ready
  for target in $(echo "$targets" | grep -oE "($types)/[^/, ]+/[^/, ]+/(multiple|single)" | sed -E 's,\.?/[a-z]+$,,' | sort -u); do
    rows=$(printf '%s\n' "$report" | grep -i "^$target ") || true
    ! rows_show 'in service' $new || continue
    reason="${added_labels:+check the new label ${added_labels%%"$newline"*}; }lbmanager status exited with $code, and printed:$newline${rows:-$report}"
    if rows_show 'in service' $old; then verdict=waiting working_caller=as_lbmanager && return; fi
    if is_health_known; then
      verdict=unverified reason="$nothing_in_service: $reason"
    else
      case $code:$working_caller in 0:* | 65:* | 69:* | 75:* | 124:* | *:?*) verdict=failing && return ;; *) verdict=unverified ;; esac
    fi
  done
}

# Runs etcd-presence --status, and sets the results of ask_aws. It has two more verdicts: idle if a target has no replica in service,
# and unable if the command does not work here. After AWS has responded to one caller, only that caller is used.
ask_etcd_presence() {
  program=$(PATH=$PATH:/usr/local/bin && command -v etcd-presence) || program=etcd-presence
  verdict=unable
  for caller in ${working_caller:-$callers}; do
    code=0
    reason=$($caller timeout 120 "$program" --status --replaces "$(echo $old | tr ' ' ,)" --all --label com.docker.compose.oneoff=False \
      --label "com.docker.compose.project=$project" --label "com.docker.compose.service=$service" 2>&1 </dev/null 9<&-) || code=$?
    case $code:$caller:$reason in
      0:*) verdict=ready && return ;;
      # Without the daemon's address, the command cannot tell which members are the replicas.
      10:*--host-ip*) continue ;;
      10:*) verdict=idle reason="$nothing_in_service: $reason" ;;
      13:*) verdict=failing ;;
      14:*"the release has a mistake: "*) verdict=mistaken ;;
      14:*) verdict=waiting ;;
      # 15 means that only some load balancers were read. 12 and 124 mean no route to AWS, which lbmanager normally has.
      15:* | 12:as_lbmanager:* | 124:as_lbmanager:*) verdict=failing && return ;;
      11:*) reason="$reason; the instance's role needs the permissions of examples/iam/etcd-presence.json" ;;
      12:*) reason="$reason; set HTTPS_PROXY, or add a route to AWS's API" ;;
      64:* | 127:*) reason="this host needs the command etcd-presence, version 0.15.0 or later (${reason%%"$newline"*})" && return ;;
      *) reason="etcd-presence --status exited with $code: $reason" ;;
    esac
    [ "$verdict" = unable ] || { working_caller=$caller has_status_worked=yes && return; }
  done
}

# Asks whether the old replicas may go. Sets reason, and sets verdict to ready, waiting, mistaken, failing or unverified.
ask_aws() {
  [ -n "$working_caller" ] || find_callers
  ask_etcd_presence
  case $verdict in idle | unable) ;; *) return 0 ;; esac
  first_verdict=$verdict first_code=$code first_reason=$reason
  verdict=unverified
  [ "$callers" = as_deployer ] || ask_lbmanager
  # lbmanager cannot read a denied or missing target either, so its failure proves no outage.
  [ "$first_code:$verdict" != 11:failing ] || verdict=unverified
  case $first_verdict:$verdict in
    *:waiting | unable:ready | unable:failing) ;;
    # A repair must not depend on etcd, which lbmanager needs.
    idle:*) verdict=unverified reason=$first_reason ;;
    *)
      case $reason in "$nothing_in_service"*) ;; *) reason=$first_reason ;; esac
      # If the command has worked before, its failure is an outage.
      [ -z "$has_status_worked" ] || verdict=failing
      ;;
  esac
}

# Ends a deployment whose new replicas AWS has not confirmed. The argument is the reason.
give_up() {
  problem="$1; correct that, or deploy with VERIFY_TRAFFIC=no to remove the old replicas even if the new replicas get no traffic"
  [ -z "$may_have_taken_over" ] || roll_back "$problem; all replicas were kept" 75
  any_old_replica_works || fail "$problem; all replicas were kept, because no old replica is healthy; $unfinished" 75
  [ "$verdict" = mistaken ] || keep_evidence $new
  # The new replicas may get requests although AWS does not show it.
  for container in $new; do docker exec "$container" touch /dev/shm/draining || true; done
  pause "$drain"
  roll_back "$problem" 75
}

# While AWS fails, the old replicas may be the only ones that can get requests for hours.
await_traffic() {
  deadline=$(($(date +%s) + 300))
  is_waiting=
  while :; do
    ask_aws
    require_new_replicas
    # A mistyped name needs no response from AWS, so it is also found without a current etcd-presence.
    if [ "$verdict" != mistaken ] && [ -n "$old_targets" ] && [ -z "$new_targets$was_idle" ]; then
      verdict=mistaken reason="the release has a mistake: the label ${added_labels%%=*} must be named rollcall.PORT.announce"
    fi
    case $verdict in
      ready) return 0 ;;
      unverified) say "warning: the traffic to the new replicas was not verified: $reason" && return ;;
      # An invalid first label has registered nothing, so its target must not be named in a remedy.
      mistaken) [ -z "$adopted" ] || new_targets='' may_have_taken_over=''; give_up "$reason" ;;
    esac
    [ "$(date +%s)" -lt "$deadline" ] || give_up "AWS shows no new replica in service after 5 more minutes: $reason"
    [ -n "$is_waiting" ] || say "waiting up to 5 minutes until AWS shows a new replica in service: $reason"
    is_waiting=yes
    pause 10
  done
}

# Even with --no-recreate, Compose stops every replica to recreate a network that has changed.
# The preview asks for one more container than exists, and leaves out orphans, images and questions.
refuse_if_compose_would_stop_anything() {
  existing=$(docker compose ps --all --quiet "$service")
  preview=$(COMPOSE_PROGRESS=plain COMPOSE_ANSI=never COMPOSE_REMOVE_ORPHANS=false docker compose --dry-run up --detach \
    --no-deps --no-recreate --no-build --pull never --scale "$service=$(($(echo $existing | wc -w) + 1))" "$service" \
    </dev/null 2>&1) ||
    case $preview in
      # A dry run fails at a post_start hook. By then, it has listed every replica that it would stop.
      *Container*Creating*"exec is not supported in dry-run mode"*) ;;
      *) say "warning: cannot find out whether Compose would stop a replica: $preview"; no_pull= ;;
    esac
  stopped=$(echo "$preview" | sed -nE 's/.*Container ([^ ]+) +(Stopping|Recreate).*/\1/p' | sort -u | xargs)
  [ -z "$stopped" ] || fail "Compose would stop $stopped, probably to recreate a changed network; nothing was changed. \
Add a new network instead of changing this one, or see $refusals" 78
}

label() {
  docker inspect --format "{{index .Config.Labels \"com.docker.compose.$1\"}}" "$2"
}

# Prints the files that a label lists, one per line and relative to a folder. Compose joins absolute paths with commas.
# Compose 1 recorded relative paths.
relative_files() {
  FILES=$1 FOLDER=$2 awk 'BEGIN {
    files = ENVIRON["FILES"]
    if (files ~ /^\//) gsub(",/", "\n/", files); else gsub(",", "\n", files)
    count = split(files, file, "\n")
    for (i = 1; i <= count; i++) {
      folder = ENVIRON["FOLDER"]
      up = ""
      if (file[i] !~ /^\//) { print file[i]; continue }
      while (index(file[i], folder "/") != 1 && sub("/[^/]*$", "", folder)) up = up "../"
      print up substr(file[i], length(folder) + 2)
    }
  }'
}

# Prints the absolute path of a file that is relative to a folder. The kernel would resolve ".." behind a symbolic link.
path_in() {
  while [ "${2#../}" != "$2" ]; do set -- "${1%/*}" "${2#../}"; done
  printf '%s/%s\n' "$1" "$2"
}

# A file in a folder that this user cannot open may still exist.
is_deleted() {
  case $(LC_ALL=C ls -Ld -- "$1" 2>&1) in *"No such file"*) ;; *) false ;; esac
}

# Succeeds if a file is gone. A file that Compose finds by itself is gone as soon as the new release lacks it.
is_gone() {
  is_deleted "$(path_in "$new_folder" "$1")" || return 1
  case ${1#docker-} in
    compose.yaml | compose.yml | compose.override.yaml | compose.override.yml) ;;
    *) is_deleted "$(path_in "$old_folder" "$1")" ;;
  esac
}

# Succeeds if the files of an old replica configure the service, its networks and its volumes as the new files do.
has_same_configuration() {
  replica=$1
  set --
  for kind in config_files:--file environment_file:--env-file; do
    while IFS= read -r used; do
      if [ -z "$used" ] || is_gone "$used"; then continue; fi
      path=$(path_in "$new_folder" "$used")
      [ -e "$path" ] || path=$(path_in "$old_folder" "$used")
      set -- "$@" "${kind#*:}" "$path"
    done <<END
$(relative_files "$(label "project.${kind%:*}" "$replica")" "$old_folder")
END
  done
  with_new=$(docker compose config "$service" 2>/dev/null </dev/null) &&
    with_old=$(docker compose "$@" config "$service" 2>/dev/null </dev/null) &&
    [ "$(own_settings "$with_old")" = "$(own_settings "$with_new")" ]
}

# Prints a configuration without the service's dependencies, which this script does not change, and without top-level x- keys.
own_settings() {
  printf '%s\n' "$1" | awk -v service="$service" '
    /^[^ ]/ { section = $1; is_other = /^x-/ }
    /^  [^ ]/ && section == "services:" { name = $1; gsub(/["\047]/, "", name); is_other = name != service ":" }
    !is_other'
}

# Succeeds if the user has chosen the new replicas' files with this variable.
is_chosen() {
  case $1 in
    # Compose also reads this variable from the environment files.
    COMPOSE_FILE)
      [ -n "${COMPOSE_FILE:-}" ] || echo "${COMPOSE_ENV_FILES:-.env}" | tr , '\n' | while read -r source; do
        cat -- "$source" 2>/dev/null || true
      done | grep -Eq '^ *(export +)?COMPOSE_FILE *[=:]'
      ;;
    # An old version of Compose ignores this variable, and then records no file.
    COMPOSE_ENV_FILES) [ -n "${COMPOSE_ENV_FILES:-}" ] && [ -n "$new_label" ] ;;
  esac
}

# Rolls back if an old replica was configured from a file that the new replicas lack. The arguments are the label that
# records one kind of file, Compose's variable for that kind, and the file that Compose reads without recording it.
require_same_files() {
  for container in $new; do sample=$container; done
  new_folder=$(label project.working_dir "$sample")
  new_label=$(label "project.$1" "$sample")
  new_files=$(relative_files "${new_label:-${3:-}}" "$new_folder")
  reported=
  for container in $old; do
    old_folder=$(label project.working_dir "$container")
    old_label=$(label "project.$1" "$container")
    old_files=$(relative_files "$old_label" "$old_folder")
    # A file that all releases share keeps its absolute path instead.
    shared_files=$(relative_files "$new_label" "$old_folder")
    while IFS= read -r file; do
      if [ -z "$file" ] || printf '%s\n' "$new_files" "$shared_files" "$reported" | grep -qxF -e "$file"; then continue; fi
      problem="the old replicas were configured from $file, but the new replicas are not"
      if is_gone "$file"; then
        say "warning: $problem; that file no longer exists in this release"
      elif is_chosen "$2"; then
        say "warning: $problem; $2 does not name that file"
      elif ! has_same_configuration "$container"; then
        roll_back "$problem; name all files of $service in $2, as in $refusals" 78
      fi
      reported=$(printf '%s\n' "$reported" "$file")
    done <<END
$old_files
END
  done
}

# Compose adds its override file unless files are named, so starting with -f may have left that file out on purpose.
warn_about_gained_override() {
  if is_chosen COMPOSE_FILE; then return; fi
  for container in $new; do sample=$container; done
  new_label=$(label project.config_files "$sample")
  case $new_label in *compose.override.y*ml) ;; *) return 0 ;; esac
  for container in $old; do
    label project.config_files "$container" | grep -Eq 'compose\.override\.ya?ml' && continue
    say "warning: the new replicas are configured from ${new_label##*/}, but the old replicas were not; \
to leave that file out, name all files of $service in COMPOSE_FILE, and deploy again"
    break
  done
}

# Runs a form of docker compose up that adds the new replicas to the old ones, and sets new to their IDs.
# Without input, Compose keeps a volume that has changed. Recreating it would stop the old replicas.
scale_up() {
  is_up=yes
  "$@" --no-deps --no-recreate --scale "$service=$(($(echo $old | wc -w) + replicas))" "$service" </dev/null || is_up=
  after=$(docker compose ps --all --quiet "$service")
  new=$(echo "$after" | grep -vxF "$before" || true)
  [ -n "$is_up" ] || roll_back "the new replicas could not be started"
}

# Runs an awk program on the services in the output of docker compose config, which has a fixed indentation.
# The variables name, setting and item hold the keys of the three levels that lead to the current line.
scan_services() {
  tr -d "\"'" | awk -v service="$service" '
    { key = $1; sub(/:$/, "", key) }
    /^[^ ]/ { section = key }
    /^  [^ ]/ { name = key }
    /^    [^ ]/ { setting = key }
    /^      [^ ]/ { item = key }
    section != "services" { next }
  '"$1"
}

# A proxy such as nginx resolves the name of its upstream only at its start.
warn_about_announced_clients() {
  [ -z "$old_targets" ] || return 0
  clients=$({ COMPOSE_PROFILES='*' docker compose config || docker compose config; } 2>/dev/null </dev/null |
    scan_services '/^      [^ ]/ && setting == "depends_on" && item == service { print name }')
  for client in $clients; do
    running=$(docker compose ps --quiet "$client" 2>/dev/null) || continue
    (read_labels $running 2>/dev/null && [ -n "$targets" ]) || continue
    say "warning: the announced service $client depends on $service, whose addresses will change; \
if $client resolves them only at its start, as nginx does, its requests will fail; \
see docs/etcd-presence-reference.md#a-service-behind-a-proxy"
  done
}

warn_about_changed_scale() {
  # shellcheck disable=SC2016 # The argument is an awk program.
  configured=$(docker compose config "$service" 2>/dev/null </dev/null |
    scan_services 'name == service && (/^    scale: / || (setting == "deploy" && /^      replicas: /)) { print $2; exit }')
  [ "${configured:-$replicas}" = "$replicas" ] ||
    say "warning: the configured number of replicas is $configured, but this script keeps the running number, $replicas; \
to apply it afterwards, without draining surplus replicas, use the same COMPOSE_ variables with: docker compose up --detach --no-deps --no-recreate $service"
}

# This script starts no dependency, and Compose skips pre_start while a replica runs.
warn_about_skipped_jobs() {
  docker compose config "$service" 2>/dev/null | scan_services '
    name != service { next }
    /^    pre_start:/ { print service " COMMAND|has a pre_start hook" }
    /^        condition: service_completed_successfully$/ && setting == "depends_on" { print item "|depends on " item }
  ' | while IFS='|' read -r arguments relation; do
    say "warning: $service $relation, which this script does not run; \
to run it, use the same COMPOSE_ variables with: docker compose run --rm --no-deps $arguments"
  done
}

# The configuration of a container includes the health check of its image.
require_health_check() {
  kind=$(docker inspect --format '{{with .Config.Healthcheck}}{{with .Test}}{{index . 0}}{{end}}{{end}}' "$1" 2>/dev/null) || return 0
  case $kind in
    "" | NONE) roll_back "$service has no health check, so this script cannot tell when a new replica works; \
add one, or accept a gap and run: docker compose up --detach --no-deps $service" ;;
  esac
}

# Prints the start times of the last health checks of these containers.
recent_checks() {
  docker inspect --format '{{with .State.Health}}{{range .Log}}{{json .Start | println}}{{end}}{{end}}' "$@"
}

# Succeeds if a replica was never announced, and its health check ignores the marker. Otherwise --dns may still have to withdraw it.
# The first check that ends after the marker was set may have started before.
needs_no_marker() {
  case $adopted in *"$1"*) ;; *) return 1 ;; esac
  [ "$waited" -gt 0 ] || return
  [ "$waited" -ge 300 ] || [ "$(recent_checks "$1" | grep . | grep -cvxF -e "$checks_before_marker")" -ge 2 ] || return
  inspect "$1"
  [ "$health" = healthy ] || return
  case $verify:$verdict:$new_targets in no:* | yes:ready:*alb/*) return 0 ;; esac
  keep_unconfirmed_replicas
}

# A replica without a health check is removed without a wait, although its fixed port may be the only member that works.
protect_unchecked_replicas() {
  case $verdict:${reason:-} in
    unverified:*" is out of service"*) ;;
    # The deployer's credentials can belong to another account. The variable instance is set if lbmanager's credentials were used.
    unverified:*"does not exist"*) [ -n "$instance" ] && stays_in_one_account || return 0 ;;
    *) return 0 ;;
  esac
  for container in $adopted; do
    inspect "$container"
    if [ "$state" = "running " ] && [ -n "$(fixed_ports "$container")" ]; then keep_unconfirmed_replicas; fi
  done
}

keep_unconfirmed_replicas() {
  roll_back "the old replicas were never announced, and AWS has not confirmed that the new replicas replace them; \
all replicas were kept; if the new replicas get traffic, deploy with VERIFY_TRAFFIC=no"
}

main() {
  read_arguments "$@"
  report_interruptions
  find_and_lock_service
  check_before_changes
  record_or_resume
  warn_about_changed_scale
  start_new_replicas
  refuse_shared_marker
  await_new_replicas
  drain_old_replicas
  remove_old_replicas
}

read_arguments() {
  case ${1:-} in -h | --help) usage && exit ;; esac
  [ $# -eq 1 ] || fail "usage: deploy.sh SERVICE" 64
  service=$1
  join=${JOIN_SECONDS:-60}
  drain=${DRAIN_SECONDS:-30}
  case $join$drain in
    *[!0-9]*) fail "JOIN_SECONDS and DRAIN_SECONDS must be whole numbers" 64 ;;
  esac
  verify=${VERIFY_TRAFFIC:-yes}
  case $verify in yes | no) ;; *) fail "VERIFY_TRAFFIC must be yes or no" 64 ;; esac
}

report_interruptions() {
  unfinished="the deployment is unfinished: docker compose ps shows which replicas are unhealthy; run deploy.sh $service again"
  sleeper=
  trap '[ -z "$sleeper" ] || kill "$sleeper" 2>/dev/null || true; say "$unfinished"' EXIT
  trap 'exit 129' HUP
  trap 'exit 130' INT
  trap 'exit 143' TERM
}

find_and_lock_service() {
  old=$(docker compose ps --quiet "$service")
  [ -n "$old" ] || fail "$service is not running; if you started it with -p, set COMPOSE_PROJECT_NAME; \
otherwise start it with docker compose up -d and your usual options"
  set -- $old
  project=$(label project "$1")
  record=${project}_${service}_deploying

  # Two deployments at once would each take the other's new replicas for old ones.
  lock=${TMPDIR:-/tmp}/$record.lock
  [ -e "$lock" ] || (umask 022 && set -C && : >"$lock") 2>/dev/null || true
  if [ ! -r "$lock" ]; then
    say "warning: cannot open $lock; make sure that no other deployment of $service runs"
  elif command -v flock >/dev/null; then
    exec 9<"$lock"
    flock -n 9 || { say "waiting for another deployment of $service" && flock 9; }
    old=$(docker compose ps --quiet "$service")
  fi
}

check_before_changes() {
  # A Compose that is too old for the preview may not know this option either.
  no_pull="--pull never"
  refuse_if_compose_would_stop_anything
  warn_about_skipped_jobs
  read_labels $old
  old_targets=$targets
  warn_about_announced_clients
  verdict='' working_caller='' has_status_worked='' instance='' was_idle=''
  new='' new_targets='' added_labels='' adopted='' may_have_taken_over=''
  if [ "$verify" = yes ] && has_own_members "$old_targets"; then
    ask_aws
    case $reason in "$nothing_in_service"*) was_idle=yes ;; esac
    case $verdict in
      unverified) say "warning: this deployment may continue even if the new replicas get no traffic: $reason" ;;
      failing) say "warning: this deployment may be rolled back, because the health in AWS is unknown: $reason" ;;
    esac
  fi
}

# The labels of an empty volume record how many replicas the service had, and which. The record applies while one of
# them runs, so it does not outlive docker compose down.
record_or_resume() {
  recorded=$(docker volume ls --filter "label=rollcall.deploying=$record" --format '{{.Label "rollcall.replicas"}}')
  is_resumed=
  for container in $recorded; do
    case $old in *"$container"*) is_resumed=yes ;; esac
  done
  if [ -n "$is_resumed" ]; then
    say "continuing an unfinished deployment of $(echo $recorded | wc -w) replicas"
  else
    [ -z "$recorded" ] || remove_record
    recorded=$(echo $old | xargs)
    docker volume create --label "rollcall.deploying=$record" --label "rollcall.replicas=$recorded" "$record" >/dev/null
  fi
  replicas=$(($(echo $recorded | wc -w)))

  # The replicas of an unfinished deployment may be outdated, so they are replaced too. The recorded replicas are removed last.
  first=
  last=
  for container in $old; do
    case $recorded in
      *"$container"*) last="$last $container" ;;
      *) first="$first $container" ;;
    esac
  done
  old=$first$last
}

start_new_replicas() {
  # Compose would start a stopped replica again with its old configuration.
  docker compose rm --force "$service"
  # This list also has the containers of docker compose run, which are left alone.
  before=$(docker compose ps --all --quiet "$service")
  marked=
  failed=
  # The new replicas start only after their files have been compared. Until then, an orphan may be a service of a missing file.
  scale_up env COMPOSE_REMOVE_ORPHANS=false COMPOSE_IGNORE_ORPHANS=true docker compose up --no-start
  if [ -n "$new" ]; then
    require_same_files config_files COMPOSE_FILE
    require_same_files environment_file COMPOSE_ENV_FILES .env
    warn_about_gained_override
    require_health_check $new
    compare_labels
  fi
  # The first command has built or pulled the image.
  scale_up docker compose up --detach --no-build $no_pull
}

# If an old and a new replica share /dev/shm, the marker would withdraw both.
refuse_shared_marker() {
  is_shared=
  probe=/dev/shm/deploying-$$
  for container in $old; do docker exec "$container" touch "$probe" 2>/dev/null || true; done
  for container in $new; do
    if docker exec "$container" sh -c "test -e $probe" 2>/dev/null; then is_shared=yes; fi
  done
  for container in $old; do docker exec "$container" rm -f "$probe" >/dev/null 2>&1 || true; done
  [ -z "$is_shared" ] || roll_back "old and new replicas share /dev/shm: remove that mount or the ipc setting" 78
}

await_new_replicas() {
  # The first key of a load balancer deregisters the members that were registered by hand.
  may_have_taken_over=$adopted
  require_new_replicas
  pause "$join"
  require_new_replicas
  if [ "$verify" = yes ] && { has_own_members "$new_targets" || [ -n "$added_labels" ]; }; then await_traffic; fi
  protect_unchecked_replicas
  [ -z "$old_targets" ] || [ -n "$new_targets" ] ||
    say "warning: the new replicas have no label that announces them, so $service leaves its load balancers"
}

# etcd-presence withdraws a replica when it turns unhealthy. The replica keeps serving the requests that still arrive.
# A replica that crashes loses its marker, so the marker is set in every round. A replica that is down needs none.
drain_old_replicas() {
  marked=$old
  waited=0
  while :; do
    announced=
    for container in $old; do
      inspect "$container"
      if [ "$health" != down ] && ! docker exec "$container" touch /dev/shm/draining; then
        inspect "$container"
        [ "$health" != healthy ] || roll_back "cannot create /dev/shm/draining in $container"
      fi
      case $health in healthy | failing) needs_no_marker "$container" || announced=$container ;; esac
    done
    [ -n "$announced" ] || break
    if [ "$waited" = 0 ] && [ -n "$adopted" ]; then checks_before_marker=$(recent_checks $adopted); fi
    waited=$((waited + 1))
    [ "$waited" -le 300 ] || roll_back "$announced is still healthy; its health check must test /dev/shm/draining"
    pause 1
    require_new_replicas
  done
  pause "$drain"
}

# The recorded replicas must outlive the others, or a second run could not know the number of replicas.
remove_old_replicas() {
  for container in $old; do
    require_new_replicas
    docker stop "$container"
    docker rm "$container" >/dev/null
    old=${old#*"$container"}
    marked=$old
  done
  remove_record
  all_serve $new || fail "a new replica became unhealthy after the old replicas were removed; see docker compose ps"
  trap - EXIT
}

main "$@"
