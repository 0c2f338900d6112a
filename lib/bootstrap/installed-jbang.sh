# shellcheck shell=bash disable=SC2034,SC2154 # The parts of ./jbang share their variables.
# Supports running a tool with a JBang that is installed on the host.

# Prints the path of an installed jbang that is none of ours: two of those would call each other for ever.
installed_jbang() {
  local candidate
  while read -r candidate; do
    if ! head -n 2 "$candidate" | grep -q rollcall-bootstrap; then
      echo "$candidate"
      return
    fi
  done < <(type -aP jbang)
}

# An installed JBang starts the JVM itself, and cannot omit an option of the script. This gives it a copy of the script.
use_script_without_heap_sizes() {
  local copy
  ! grep -q '^//\(SOURCES\|FILES\)' -- "$tool_script" || return 0
  copy=$cache/own-heap-$(cksum <"$tool_script" | cut -d' ' -f1)/${tool_script##*/}
  [ -f "$copy" ] ||
    { mkdir -p "${copy%/*}" && without_heap_sizes '^..RUNTIME_OPTIONS' <"$tool_script" >"$copy.$$" && mv -f "$copy.$$" "$copy"; } ||
    return 0
  args[target_index]=$copy
}

# The version of the JBang that will run. It is read on demand, because an installed JBang starts a JVM to print it.
running_version=

# Succeeds for JBang 0.139 and later. Their parser does not treat @ specially, and splits --runtime-option at commas.
has_new_parser() {
  if [ -z "$installed" ]; then
    running_version=$jbang_version
  elif [ -z "$running_version" ]; then
    running_version=$(JBANG_NO_VERSION_CHECK=true "$installed" version 2>/dev/null </dev/null |
      grep -E '^[0-9]+\.[0-9]+') || running_version=unknown
  fi
  [[ $running_version =~ ^([0-9]+)\.([0-9]+) ]] && { [ "${BASH_REMATCH[1]}" -gt 0 ] || [ "${BASH_REMATCH[2]}" -ge 139 ]; }
}

# Prints a Java option in the syntax of Java's argument files. Such a file cannot refer to another one, so @FILE is expanded.
as_argument_file() {
  case $1 in
    @*) cat -- "${1#@}" ;;
    *) printf '%s\n' "$1" | sed 's/["\\]/\\&/g; s/^/"/; s/$/"/' ;;
  esac
}

# Replaces this process with the installed JBang. The new parser has no way to escape a comma, so Java reads an option with a
# comma from an argument file. That file is a pipe, because the option can contain a password.
# shellcheck disable=SC2016 # eval expands the arrays. It never parses the text of an option.
exec_installed_jbang() {
  local index option options=''
  for ((index = 0; index < ${#own_options[@]}; index++)); do
    option='"${own_options['$index']}"'
    if [[ ${own_options[index]} = *,* ]] && has_new_parser; then option="@<(as_argument_file $option)"; fi
    options+=" --runtime-option=$option"
  done
  eval 'exec "$installed" "${args[@]:0:target_index}"'"$options"' "${args[@]:target_index}"'
}
