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
