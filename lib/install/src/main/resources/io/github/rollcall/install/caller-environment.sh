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

# Java exits with 1 in a deleted directory. The first test starts no process.
require_working_directory() {
  # shellcheck disable=SC3013 # dash, bash and BusyBox support -ef.
  [ . -ef "${PWD:-}" ] || PATH=/usr/bin:/bin:${PATH:-} env pwd -P >/dev/null 2>&1 ||
    fail "the working directory has been deleted: change to an existing directory" 69
}

# Sets rollcall_limits to a Java option if ulimit -v or ulimit -d is set. By default, Java reserves 1 GiB for classes,
# and glibc reserves 64 MiB for each thread. Call it after record_environment, so that a tool's command does not get the variable.
adapt_to_memory_limit() {
  rollcall_limits=
  [ -r /proc/self/limits ] || return 0
  while read -r rollcall_line; do
    case $rollcall_line in
      'Max address space'*unlimited*unlimited* | 'Max data size'*unlimited*unlimited*) ;;
      'Max address space'* | 'Max data size'*) rollcall_limits=-XX:CompressedClassSpaceSize=128m ;;
    esac
  done </proc/self/limits
  [ -z "$rollcall_limits" ] || export MALLOC_ARENA_MAX=1
}

# Runs a command that prints Java's version, with 128 MiB less than the limits. Java also exits with 1 if it reaches a limit later.
require_memory() {
  rollcall_problem=$(
    for rollcall_kind in -v -d; do
      # shellcheck disable=SC3045 # dash, bash and BusyBox support these limits.
      rollcall_size=$(ulimit "$rollcall_kind") && [ "$rollcall_size" != unlimited ] &&
        ulimit -S "$rollcall_kind" $((rollcall_size > 196608 ? rollcall_size - 131072 : 65536))
    done 2>&1
    "$@" 2>&1 </dev/null
  ) || fail "the limit on memory is too low for Java: raise ulimit -v and -d, or LimitAS= and LimitDATA=: $rollcall_problem" 69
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
  # Java rejects a minimum above lbmanager's maximum of 30.
  case $rollcall_options in
    *-XX:MinHeapFreeRatio=[3-9][0-9]*) rollcall_options="-XX:MaxHeapFreeRatio=100 $rollcall_options" ;;
  esac
}

# Succeeds if every size in rollcall_words is an -Xmx of at least 128 MiB.
sets_only_large_maximum() {
  for rollcall_word in $rollcall_words; do
    rollcall_word=${rollcall_word%[[:space:]]}
    case $rollcall_word in
      -Xmx*[gGtT]) rollcall_least=1 ;;
      -Xmx*[mM]) rollcall_least=128 ;;
      -Xmx*[kK]) rollcall_least=131072 ;;
      -Xmx*) rollcall_least=134217728 ;;
      *-Xm[snx]* | *NewSize=* | *HeapSize=* | *MaxRAM* | *RAMPercentage=* | *-XX:NewRatio=*) return 1 ;;
      *) continue ;;
    esac
    rollcall_word=${rollcall_word#-Xmx}
    [ "${rollcall_word%[kKmMgGtT]}" -ge "$rollcall_least" ] 2>/dev/null || return 1
  done
}

# Sets rollcall_heap to the arguments, which are the tool's -Xms, -Xmn and -Xmx. Fixed sizes can conflict with a size in
# rollcall_options. If the user sets a size, they are therefore replaced with hints, which Java ignores in a conflict.
# A large -Xmx alone cannot conflict with -Xmn. The tool's -Xmn then stays, because the tool would use more memory without it.
fit_heap() {
  rollcall_heap=$*
  rollcall_words=$rollcall_options
  for rollcall_word in $rollcall_options; do
    case $rollcall_word in @?*)
      if [ ! -f "${rollcall_word#@}" ] || [ ! -r "${rollcall_word#@}" ]; then continue; fi
      while read -r rollcall_line || [ -n "$rollcall_line" ]; do
        rollcall_words="$rollcall_words ${rollcall_line%%#*}"
      done <"${rollcall_word#@}"
      ;;
    esac
  done
  case $rollcall_words in
    # These options would not override a limit of the tool.
    *-Xmn* | *NewSize=* | *MaxRAM* | *RAMPercentage=*) rollcall_limit= ;;
    *-Xm[sx]* | *HeapSize=* | *-XX:NewRatio=*) rollcall_limit=1 ;;
    *) return 0 ;;
  esac
  rollcall_heap=
  for rollcall_size in "$@"; do
    case $rollcall_size in
      -Xms*) rollcall_heap="$rollcall_heap -XX:InitialRAMPercentage=0" ;;
      -Xmn*) if sets_only_large_maximum; then rollcall_heap="$rollcall_heap $rollcall_size"; fi ;;
      -Xmx*) rollcall_heap="$rollcall_heap${rollcall_limit:+ -XX:ErgoHeapSizeLimit=${rollcall_size#-Xmx}}" ;;
    esac
  done
  rollcall_heap=${rollcall_heap# }
}
