# shellcheck shell=sh
# These functions are shared by ./jbang and the installed commands. The class CallerEnvironment reads what they record.

# Hides the Java options that are meant for other programs from the tool's JVM.
hide_java_options() {
  export ROLLCALL_CALLER_PID=$$ ROLLCALL_CALLER_PARTS=0
  for rollcall_name in JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS; do
    unset "ROLLCALL_CALLER_$rollcall_name"
    eval "[ -z \"\${$rollcall_name+set}\" ] || export ROLLCALL_CALLER_$rollcall_name=\"\$$rollcall_name\""
    unset "$rollcall_name"
  done
}

# Records the environment that this shell was started with. The kernel's copy includes the names that a shell drops.
record_environment() {
  # shellcheck disable=SC3013 # dash, bash and BusyBox support -ef. The test fails if /proc belongs to another PID namespace.
  [ /proc/self -ef /proc/$$ ] || return 0
  # shellcheck disable=SC2046 # Each line becomes one variable, because Linux limits a variable to 128 KiB.
  set -- $(PATH=/usr/bin:/bin:${PATH:-} base64 -w 65536 /proc/$$/environ 2>/dev/null)
  # A copy of a larger environment could exceed the limit for the environment as a whole.
  [ $# -le 8 ] || return 0
  for rollcall_part in "$@"; do
    ROLLCALL_CALLER_PARTS=$((ROLLCALL_CALLER_PARTS + 1))
    export "ROLLCALL_CALLER_$ROLLCALL_CALLER_PARTS=$rollcall_part"
  done
}

# Sets rollcall_options to the user's options for the tool's JVM. A collector among them replaces the serial collector.
read_own_options() {
  rollcall_options=${ROLLCALL_JAVA_OPTIONS:-}
  # A file that was saved with Windows line endings leaves a carriage return at the end of the value.
  rollcall_options=${rollcall_options%[[:space:]]}
  case $rollcall_options in
    *-XX:+UseG1GC* | *-XX:+UseParallelGC* | *-XX:+UseZGC* | *-XX:+UseShenandoahGC*)
      rollcall_options="-XX:-UseSerialGC $rollcall_options"
      ;;
  esac
}
