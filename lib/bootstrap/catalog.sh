# shellcheck shell=bash disable=SC2034,SC2154 # The parts of ./jbang share their variables.
# Looks up tools and scripts in JBang catalogs.

# Prints the script of one of this checkout's aliases.
script_of() {
  sed -n "/^    \"$1\": {/{n;s/.*\"script-ref\": \"\(.*\)\".*/\1/p;}" "$here/jbang-catalog.json"
}

# Succeeds if the program to run is a tool of this version, which restores the caller's environment for its commands.
runs_current_tool() {
  [ "$action" = run ] || return 1
  if [ -n "$ours" ]; then
    [[ $(script_of "$target") = scripts/* ]]
  else
    [ -f "$here/scripts/${target##*/}" ] && [ "$required" = "$(version)" ]
  fi
}

# Whether a word can be nothing but a tool's name: it is plain, no command of JBang's, and no file.
is_name() {
  case $1 in
    -* | *[!a-z0-9-]* | alias | app | build | cache | catalog | completion | config | deps | docs | edit | export | help | \
      info | init | jdk | plugin | run | template | tools | trust | version | wrapper) return 1 ;;
  esac
  [ ! -e "$1" ]
}

# For a name that JBang does not know, either.
no_such_tool() {
  echo "jbang: the tools here are:" >&2
  list_tools >&2
  exit 64
}

# Prints this checkout's tools, a line each.
list_tools() {
  awk -F'"' '/^  "/ { part = $2 } /^    "[a-z-]+": \{/ { name = $2 }
    part == "aliases" && /"description":/ { printf "  %-18s %s\n", name, $4 }' "$here/jbang-catalog.json" | sort
}
