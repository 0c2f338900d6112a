# shellcheck shell=bash disable=SC2034,SC2154 # The parts of ./jbang share their variables.
# Locks the cache folder and creates temporary folders in it.

# One at a time, for what shares a folder. Nothing guards it without flock, as on macOS, or where the cache cannot be
# written to, which then is warm or of no use.
lock() {
  if mkdir -p "$cache" 2>/dev/null && touch "$cache/lock" 2>/dev/null && command -v flock >/dev/null; then
    exec 9>>"$cache/lock"
    flock -w 5 9 || {
      echo "jbang: waiting for another jbang" >&2
      flock -w 300 9 || true
    }
  fi
}

unlock() {
  exec 9>&-
}

# Makes a temporary folder in the cache, sets new to it, and removes it whatever happens.
new_folder() {
  mkdir -p "$cache" 2>/dev/null || true
  new=$(mktemp -d "$cache/$1.XXXXXX" 2>/dev/null) ||
    fail "cannot write to $cache: set XDG_CACHE_HOME to a folder that can be written to" 78
  trap 'rm -rf "$new"' EXIT
}
