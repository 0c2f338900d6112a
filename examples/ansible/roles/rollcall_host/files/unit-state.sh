#!/bin/sh
# Usage: unit-state.sh UNIT COMMAND
# Compares the start of a unit's process with the times of its command, unit file, drop-ins and settings. Prints one word:
#
#   down      The unit is stopped, has failed, or is still starting with old files. It serves nobody, so it can restart at once.
#   outdated  The unit is active with old files.
#   current   The unit needs no restart.
set -euf
unit=$1 command=$2

# The default format has whole seconds and local time. systemd 249 ignores --timestamp, but follows TZ.
show() { TZ=UTC systemctl show --timestamp=us+utc --value -p "$1" -- "$unit"; }

state=$(show ActiveState)
started=$(show ExecMainStartTimestamp)
files=$(show FragmentPath,DropInPaths,EnvironmentFiles)

has_newer_file() {
  case $started in
    # A timer has no process.
    '' | n/a) return 1 ;;
    *.*) ;;
    *) started="${started% UTC}.999999999 UTC" ;;
  esac
  for file in $command $files; do
    # An environment file can be missing, and a note in parentheses follows its name.
    [ ! -e "$file" ] || [ -z "$(find "$file" -maxdepth 0 -newermt "$started")" ] || return 0
  done
  return 1
}

case $state in
  inactive | failed) echo down ;;
  activating) if has_newer_file; then echo down; else echo current; fi ;;
  active | reloading) if has_newer_file; then echo outdated; else echo current; fi ;;
  # The unit is stopping, and its next process reads the new files.
  *) echo current ;;
esac
