# shellcheck shell=bash disable=SC2034,SC2154 # The parts of ./jbang share their variables.
# Starts the shell from a class archive. The JVM that runs the user's script never writes the archive, because a failed write
# would replace its exit code with 1.

# Adds the archive to command, and creates the archive first if necessary. An empty archive records that the training failed.
use_shell_archive() {
  local archive
  # An archive fits only the Java options that it was created with.
  [ "$target" = shell ] && [ -n "$remembered" ] && [ ${#own_options[@]} = 0 ] && [ -z "$rollcall_limits" ] || return 0
  case ${rest[0]:-} in -h | --help | -V | --version) return 0 ;; esac
  archive=$(cat - "${java%/bin/java}/release" <<<"$command" 2>/dev/null | cksum) || true
  archive=$remembered.${archive%% *}.archive
  archive_is_current || { create_shell_archive && archive_is_current; } && [ -s "$archive" ] || return 0
  command="${command%% -classpath *} $(printf '%q ' "-XX:SharedArchiveFile=$archive" '-Xlog:aot*=off,cds*=off')\
-XX:+UnlockDiagnosticVMOptions -XX:ArchiveRelocationMode=0 -classpath ${command#* -classpath }"
}

# Succeeds if the archive exists and no jar has changed since its training began.
archive_is_current() {
  local jar tool_jars
  [ -e "$archive" ] || return 1
  read_tool_jars
  for jar in "${tool_jars[@]}"; do
    [ ! "$jar" -nt "$archive" ] || return 1
  done
}

# The archive gets its name only when it is complete. Simultaneous runs do not wait for it, and start without it.
create_shell_archive() {
  # Java handles SIGINT, so bash would otherwise go on to run the user's script after Ctrl-C.
  trap 'exit 130' INT
  [ ! -t 2 ] || echo "jbang: preparing the shell for faster starts" >&2
  (
    exec 8>>"$remembered.lock" || exit
    { ! command -v flock || flock -n 8; } && ! archive_is_current || exit
    rm -rf "$remembered".*.archive "$remembered".training.*
    folder=$(mktemp -d "$remembered.training.XXXXXX") && touch "$folder/began" || exit
    train_shell "$folder" || : >"$folder/archive"
    touch -r "$folder/began" "$folder/archive" && mv -f "$folder/archive" "$archive"
    rm -rf "$folder"
  ) </dev/null >/dev/null 2>&1 || true
  trap - INT
}

# Writes the archive into the given folder, and succeeds if Java accepts its checksums and it is on the disk.
train_shell() {
  local words
  eval "words=($command)"
  "$java" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:ErrorFile=/dev/null -Xmx128m -cp "${words[${#words[@]} - 2]}" \
    io.github.rollcall.install.ShellArchive "$1" "${words[@]}" &&
    "${words[@]:0:${#words[@]}-1}" -Xshare:on -XX:+VerifySharedSpaces "-XX:SharedArchiveFile=$1/archive" -version &&
    sync "$1/archive"
}
