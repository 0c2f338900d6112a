#!/bin/sh
# Usage: snapshot.sh save|restore FOLDER
# Saves or restores Rollcall's commands, units, scripts and settings with their modification times, so that a restore causes no restart.
# It covers all units, because the installer also replaces the units that a play does not list.
set -eu
folder=$2
cd /

list_files() {
  for name in clustercron elb-presence etcd-aws-cluster etcd-in-group etcd-leave etcd-presence etcd-watch lbmanager rollcall server-with-presence; do
    for file in usr/local/bin/"$name" etc/systemd/system/"$name"*.service etc/systemd/system/"$name"@.timer etc/default/"$name"* \
      usr/local/libexec/rollcall/"$name"/*; do
      if [ -f "$file" ] || [ -L "$file" ]; then printf '%s\n' "$file"; fi
    done
  done
}

if [ "$1" = save ]; then
  list_files >"$folder/files"
  # The default format has only whole seconds.
  tar --create --format=posix --file="$folder/saved.tar" --verbatim-files-from --files-from="$folder/files"
else
  tar --extract --file="$folder/saved.tar"
  list_files | grep -vxFf "$folder/files" | xargs -r -d '\n' rm
  systemctl daemon-reload
fi
