#!/bin/sh
# Usage: require-scripts.sh SCRIPT...
# Fails the start of a unit unless its other scripts are in this folder. Runs as root in ExecStartPre=.
# Otherwise the unit would start normally, and would lose traffic at its next stop.

for name; do
  script=${0%/*}/$name
  if [ ! -x "$script" ] || [ ! -s "$script" ]; then
    echo "$script is missing, empty or not executable; install the tool with its units again" >&2
    exit 78
  fi
done
