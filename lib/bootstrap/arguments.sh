# shellcheck shell=bash disable=SC2034,SC2154 # The parts of ./jbang share their variables.
# Separates JBang's arguments from the tool's arguments.

# Sets args for JBang, with an alias of this checkout named together with its catalog, so that it is found from any folder. The
# alias is the first word that is neither an option, nor may be an option's value, nor one of JBang's own commands. What
# comes after an alias or a .java file that is run is the tool's, and goes to rest. Sets ours when it is an alias, and builds
# when JBang will build what lies here. Also sets action to JBang's command, target to the alias or script, target_index to
# its place in args, and files to the local scripts that JBang may build.
qualify() {
  local arg='' searching=1 after_option=''
  action=run
  files=()
  args=()
  rest=()
  ours=
  builds=
  while [ $# -gt 0 ] && [ -n "$searching" ]; do
    arg=$1
    shift
    # The entry "script" is a template, not an alias.
    if grep -qF "    \"$arg\": {" "$here/jbang-catalog.json" && [ "$arg" != script ]; then
      args+=("$arg@$here/jbang-catalog.json")
      ours=1
      builds=1
      searching=
    else
      args+=("$arg")
      case $arg in
        -*) after_option=1 ;;
        run | build | info | classpath | tools | docs | edit | export | local | portable)
          after_option=
          action=$arg
          ;;
        *)
          if [ -f "$arg" ]; then
            builds=1
            files+=("$arg")
          fi
          [ -n "$after_option" ] || searching=
          after_option=
          ;;
      esac
    fi
  done
  target=$arg
  target_index=$((${#args[@]} - 1))
  rest=("$@")
  if [ "$action" != run ] || { [ -z "$ours" ] && [ "${arg%.java}" = "$arg" ]; }; then
    all_through_jbang
  fi
}

# Moves rest to args, with an @ doubled if JBang's parser would read a file.
all_through_jbang() {
  local arg
  for arg in ${rest[@]+"${rest[@]}"}; do
    case $arg in @*) has_new_parser || arg=@$arg ;; esac
    args+=("$arg")
  done
  rest=()
}
