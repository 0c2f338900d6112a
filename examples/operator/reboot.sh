#!/bin/sh
# Reboots a host through SSH, and returns when the host has a new boot ID and has finished starting.
# Usage: reboot.sh HOST [SECONDS]
# It exits with 75 if the host is not back after SECONDS, which is 900 by default. sudo must not ask for a password.
set -eu
host=${1:?usage: reboot.sh HOST [SECONDS]}
deadline=$(($(date +%s) + ${2:-900}))
boot_id=/proc/sys/kernel/random/boot_id

remote() {
  ssh -n -o BatchMode=yes -o ConnectTimeout=10 -o ServerAliveInterval=5 "$host" "$1"
}

# A login script can print other lines first.
old=$(remote "cat $boot_id")
old=$(echo "$old" | tail -n 1)

# ssh exits with 255 if the shutdown closes the connection.
remote 'sudo -n systemctl reboot' || [ $? = 255 ]

while [ "$(date +%s)" -lt "$deadline" ]; do
  sleep 2
  case $(remote "grep -qvxF '$old' $boot_id && systemctl is-system-running" 2>/dev/null) in
    *running) exit 0 ;;
    *degraded)
      echo "reboot.sh: $host has started, but a unit has failed; run systemctl --failed there" >&2
      exit 0
      ;;
  esac
done
echo "reboot.sh: timed out waiting for $host to reboot and finish starting" >&2
exit 75
