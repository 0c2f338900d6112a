# shellcheck shell=bash disable=SC2034,SC2154 # The parts of ./jbang share their variables.
# Shortens the first run of the demo.

# Downloads the demo's servers while the library and the demo are built, because that build leaves one processor idle.
# The arguments are those of ./jbang.
prepare_demo() {
  local servers=(moto etcd) run='^demo( --stay| --step| --fleet-only)*$'
  [[ $* =~ $run ]] || return 0
  ! library_is_current "$(version)" || return 0
  find_jdk
  need_maven "to build the Rollcall library"
  [ "$EUID" != 0 ] || servers+=(docker)
  [[ $* != *--fleet-only* ]] || servers=(moto)
  echo "jbang: preparing the demo and its servers, which takes a minute or two" >&2
  # Ctrl-C ends both commands of a pipeline, but not a background job. The demo repeats a failed download and reports the error.
  "$self" build demo >&2 | { "$here/tests/servers" "${servers[@]}" >/dev/null 2>&1 || true; }
}
