# shellcheck shell=bash disable=SC2034,SC2154 # The parts of ./jbang share their variables.
# Decides whether Rollcall's shell runs a .jsh script.

# Succeeds if the file is a .jsh script for Rollcall's shell that needs nothing but its //DEPS from JBang.
suits_shell() {
  local pinned
  [[ $1 = *.jsh ]] && [ -f "$1" ] || return 1
  ! grep -E '^(//(SOURCES|FILES|REPOS|JAVA_OPTIONS|RUNTIME_OPTIONS) |[[:space:]]*/[a-z])' -- "$1" |
    grep -qv '^[[:space:]]*/exit' || return 1
  pinned=$(sed -nE 's#^//DEPS +io\.github\.rollcall:rollcall[a-z-]*:([0-9][0-9A-Za-z.-]*)[[:space:]]*$#\1#p' <"$1" | tail -n 1)
  case $pinned in
    "$(version)") ;;
    '') uses_shell "$1" ;;
    *) refuse_version "$pinned" ;;
  esac
}

# Succeeds if a script that names no version of the library uses it: by a name, or by the variable rc without declaring it.
uses_shell() {
  local code
  ! grep -q '^//DEPS.*io\.github\.rollcall:' -- "$1" || return 1
  code=$(grep -v '^[[:space:]]*//' -- "$1")
  grep -qE 'Rollcall\.(open|of)\(|io\.github\.rollcall\.' <<<"$code" ||
    { grep -qE '(^|[^[:alnum:]_./])rc(\.[a-z]|::|[[:space:]]*$)' <<<"$code" &&
      ! grep -qE '[][:alnum:]>] +rc *([=;,)]|:[^:])' <<<"$code"; }
}
