#!/bin/sh
for n in 0 1 2; do [ -L /proc/self/fd/$n ] || [ ! -e /proc/self ] || eval "exec $n<>/dev/null"; done
# @NOTE@
# Everything that could stop the JVM is checked first. The JVM would exit with 1, which clustercron uses for "not master".
fail() {
  printf '%s\n' "@TOOL@: error: $1" >&2
  exit "${2:-69}"
}

# @FUNCTIONS@

require_working_directory
self=@SELF@
here=${self%/bin/*}/lib
case $here in *:*) fail "$here: move it to a folder without colons" 78 ;; esac
set -f
jars="@JARS@"
IFS=:
for jar in $jars; do [ -r "$jar" ] || fail "cannot read $jar: install @TOOL@ again"; done
unset IFS
hide_java_options
record_environment
# These two functions succeed only if they have seen version 25 or later. The first one starts no process.
has_supported_release() {
  [ -r "$1" ] && while read -r rollcall_line; do
    case $rollcall_line in 'JAVA_VERSION="2'[5-9]* | 'JAVA_VERSION="'[3-9][0-9]*) return 0 ;; esac
  done <"$1"
  return 1
}
reports_supported_version() {
  case $("$1" -fullversion 2>&1) in *' version "2'[5-9]* | *' version "'[3-9][0-9]*) true ;; *) false ;; esac
}
java=$here/runtime/bin/java
# The JDK that installed the command can have been removed, or replaced with an older one.
if ! { [ -x "$java" ] && { has_supported_release "$here/runtime/release" || reports_supported_version "$java"; }; }; then
  java=${JAVA_HOME:+$JAVA_HOME/bin/java}
  [ -x "$java" ] || java=java
  command -v "$java" >/dev/null || fail "no $java: install JDK 25 or later, or set JAVA_HOME"
  reports_supported_version "$java" ||
    fail "$java is older than Java 25, or does not start: install JDK 25 or later, or set JAVA_HOME"
fi
# Java decodes arguments according to the locale. bash prints a warning if this locale is not installed.
{ export ROLLCALL_LC_ALL="$LC_ALL" LC_ALL=C.UTF-8; } 2>/dev/null

rollcall_options=
read_own_options
rollcall_heap=
fit_heap @HEAP@
start_java() {
  # Java's crash report would show the tool's arguments to all users.
  # shellcheck disable=SC2086 # The user's options are split at white space.
  exec "$java" -XX:ErrorFile=/dev/null @OPTIONS@ $rollcall_limits $rollcall_heap $rollcall_options -cp "$jars" "$@"
}
adapt_to_memory_limit
if [ -n "$rollcall_options" ] && ! problem=$(start_java -version 2>&1 </dev/null); then
  fail "Java does not start with ROLLCALL_JAVA_OPTIONS: $problem" 78
fi
[ -z "$rollcall_limits" ] || require_memory start_java -version
start_java @MAIN@ "$@"
