# shellcheck shell=bash disable=SC2034,SC2154 # The parts of ./jbang share their variables.
# Separates the tool's Java options from the options that are meant for other programs.

# Gives Maven, JBang and javac only the TLS and proxy properties from the hidden Java options. The class CallerEnvironment
# has the same list of properties.
keep_network_properties() {
  local options kept='' word="^[[:space:]]*((\"[^\"]*\"|'[^']*'|[^[:space:]\"'])+)"
  options="${ROLLCALL_CALLER_JAVA_TOOL_OPTIONS:-} ${ROLLCALL_CALLER_JDK_JAVA_OPTIONS:-} ${ROLLCALL_CALLER__JAVA_OPTIONS:-}"
  while [[ $options =~ $word ]]; do
    options=${options:${#BASH_REMATCH[0]}}
    case ${BASH_REMATCH[1]#[\"\']} in
      -Djavax.net.ssl.* | -Djdk.tls.* | -Djava.security.properties* | -Dhttp.proxy* | -Dhttp.nonProxyHosts* | -Dhttps.* | \
        -DsocksProxy* | -DsocksNonProxyHosts* | -Djava.net.socks.* | -Djava.net.useSystemProxies* | -Djdk.http.auth.*)
        kept+=" ${BASH_REMATCH[1]}"
        ;;
    esac
  done
  [ -z "$kept" ] || export JAVA_TOOL_OPTIONS=${kept# }
}

# Undoes hide_java_options, for a script that would not pass the hidden options on to the programs that it starts.
restore_java_options() {
  local name saved
  for name in JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS; do
    saved=ROLLCALL_CALLER_$name
    unset "$name"
    [ -z "${!saved+set}" ] || export "$name=${!saved}"
    unset "$saved"
  done
  unset ROLLCALL_CALLER_PID ROLLCALL_CALLER_PARTS
}

# Sets own_options to the words of ROLLCALL_JAVA_OPTIONS. Java would exit with 1 if it rejected them, and clustercron uses
# that code for "not master".
check_own_options() {
  local problem
  own_options=()
  read_own_options
  read -r -d '' -a own_options <<<"$rollcall_options" || true
  [ ${#own_options[@]} = 0 ] || problem=$("$java" "${own_options[@]}" -version 2>&1 </dev/null) ||
    fail "Java does not start with ROLLCALL_JAVA_OPTIONS: $problem" 78
}

# Exits with 69 if a limit on memory would stop a JVM. An installed JBang starts its own JVM with the default sizes.
check_memory_limit() {
  adapt_to_memory_limit
  [ -n "$rollcall_limits" ] || return 0
  if [ -n "$installed" ]; then
    require_memory "$java" -XX:ErrorFile=/dev/null -version
  else
    require_memory "$java" -XX:ErrorFile=/dev/null -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xmx64m -version
  fi
}

# Prints a script or a command line without the heap sizes. The argument is a pattern that selects the lines.
without_heap_sizes() {
  sed -E "/$1/s/ -Xm[snx][0-9]+[kmg]//g"
}

# Succeeds if the user sets a heap size, so that the sizes in the tool's script must be removed. Then adds their
# replacements to own_options, and sets tool_script.
replaces_heap_sizes() {
  local sizes
  [ ${#own_options[@]} != 0 ] || return 1
  if [ -n "$ours" ]; then tool_script=$here/$(script_of "$target"); else tool_script=$target; fi
  sizes=$(grep '^//RUNTIME_OPTIONS' -- "$tool_script" | grep -oE -- '-Xm[snx][0-9]+[kmg]' | paste -sd' ' -) || return 1
  # shellcheck disable=SC2086 # Each size is one argument.
  fit_heap $sizes
  [ "$rollcall_heap" != "$sizes" ] || return 1
  read -r -d '' -a own_options <<<"$rollcall_heap $rollcall_options" || true
}
