# shellcheck shell=bash disable=SC2034,SC2154 # The parts of ./jbang share their variables.
# Caches the Java command that JBang prints for a tool, so that the next start does not run JBang.

# Sets remembered to the file with JBang's answer for a tool, and known to what decides that answer: the script, the library, the
# JDK and JBang's settings. Only for a tool of one file that is started without options of JBang's.
where_remembered() {
  local tool script folder settings=("${JBANG_CONFIG:-}" "${JBANG_DIR:-$HOME/.jbang}/jbang.properties")
  remembered=
  [ -n "$ours" ] && [ ${#args[@]} = 1 ] || return 0
  tool=${args[0]%%@*}
  script=$(script_of "$tool")
  [ -f "$here/$script" ] && ! grep -q '^//\(SOURCES\|FILES\)' "$here/$script" || return 0
  folder=$(pwd -P)/
  while [ -n "$folder" ]; do
    folder=${folder%/*}
    settings+=("$folder/jbang.properties" "$folder/.jbang/jbang.properties")
  done
  remembered=${jars%/lib/*}/command-$tool
  known=$({
    echo "$java ${args[0]}"
    env | grep '^JBANG_'
    cat "$here/jbang-catalog.json" "$here/$script" "$library.sources" "${settings[@]}" 2>/dev/null || true
  } | cksum)
}

# Sets command to the remembered answer, unless it is of something else, or a jar of it is gone.
recall() {
  local jar of tool_jars
  [ -r "$remembered" ] && { read -r of && read -r command; } <"$remembered" && [ "$of" = "$known" ] || return 1
  read_tool_jars
  for jar in "${tool_jars[@]}"; do
    [ -s "$jar" ] && [ -r "$jar" ] || return 1
  done
}

# Sets tool_jars to the class path of command. Removing the longest prefix instead would take bash quadratic time.
read_tool_jars() {
  local path=${command#* -classpath }
  IFS=: read -r -a tool_jars <<<"${path% *}"
}

# Keeps command for the next start, unless something was changed while JBang made it. Nothing is lost where it cannot be written.
remember() {
  local before=$known
  where_remembered
  [ "$known" = "$before" ] || return 0
  { printf '%s\n' "$known" "$command" >"$remembered.$$" && mv -f "$remembered.$$" "$remembered"; } 2>/dev/null || true
}
