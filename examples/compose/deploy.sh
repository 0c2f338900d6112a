#!/bin/sh
# Replaces the replicas of a Compose service without a gap. Run it in the folder of compose.yaml:
#
#   ./deploy.sh SERVICE
#
# The service needs a health check that fails while /dev/shm/draining exists, and must not name a host port.
#
#   JOIN_SECONDS   how long the load balancer needs to send traffic to a new target (default: 60)
#   DRAIN_SECONDS  how long requests still arrive after a target is deregistered (default: 30)
set -eu

fail() {
  echo "deploy.sh: $1" >&2
  exit "${2:-1}"
}

health() {
  docker inspect --format '{{if .State.Running}}{{if .State.Health}}{{.State.Health.Status}}{{end}}{{end}}' "$1"
}

[ $# -eq 1 ] || fail "usage: deploy.sh SERVICE" 64
service=$1
join=${JOIN_SECONDS:-60}
drain=${DRAIN_SECONDS:-30}
case $join$drain in
  *[!0-9]*) fail "JOIN_SECONDS and DRAIN_SECONDS must be whole numbers" 64 ;;
esac

old=$(docker compose ps --quiet "$service")
[ -n "$old" ] || fail "$service is not running; start it with docker compose up -d"
# Compose would start a stopped replica again with its old configuration.
docker compose rm --force "$service"
# This list also has the containers of docker compose run, which are left alone.
before=$(docker compose ps --all --quiet "$service")

# Start as many new replicas as there are old ones.
is_started=yes
docker compose up --detach --no-deps --no-recreate --scale "$service=$(($(echo "$old" | wc -l) * 2))" "$service" || is_started=
new=$(docker compose ps --all --quiet "$service" | grep -vxF "$before" || true)
for container in $new; do
  while [ "$(health "$container")" = starting ]; do sleep 1; done
done

new_are_healthy() {
  [ -n "$is_started" ] && [ -n "$new" ] || return 1
  for container in $new; do
    [ "$(health "$container")" = healthy ] || return 1
  done
}

if ! { new_are_healthy && sleep "$join" && new_are_healthy; }; then
  for container in $new; do docker rm --force "$container"; done
  fail "the new replicas are not healthy, so they were removed; the old replicas still serve"
fi

# etcd-presence withdraws a replica when it turns unhealthy. The replica keeps serving the requests that still arrive.
for container in $old; do docker exec "$container" touch /dev/shm/draining; done
waited=0
for container in $old; do
  while [ "$(health "$container")" = healthy ]; do
    waited=$((waited + 1))
    [ "$waited" -le 300 ] || fail "$container is still healthy; its health check must test /dev/shm/draining"
    sleep 1
  done
done
sleep "$drain"

for container in $old; do
  docker stop "$container"
  docker rm "$container" >/dev/null
done
