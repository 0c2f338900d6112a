#!/bin/sh
# Runs ansible-playbook for one host, and fails if no play matches that host. ansible-playbook alone would succeed without a change.
# Usage: playbook.sh HOST ARGUMENT...
set -eu
host=${1:?usage: playbook.sh HOST ARGUMENT...}
shift

plays=$(ansible-playbook --limit "$host" --list-hosts "$@")
case $plays in
  *'hosts (1):'*) exec ansible-playbook --limit "$host" "$@" ;;
esac
echo "playbook.sh: no play matches $host; check the inventory and the hosts of each play" >&2
exit 78
