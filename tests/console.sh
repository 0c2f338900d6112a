# shellcheck shell=bash disable=SC2154 # This file is a part of tests/run, and shares its variables.
# Chooses what the console shows of a run. What Maven prints while the tests run is in the file that the variable log names.

# Prints a line every 25 seconds, until end_progress.
start_progress() {
  exec 7> >(
    # A status above 128 means that read has timed out.
    while read -r -t 25 || [ $? -gt 128 ] && [ -z "$REPLY" ]; do
      if grep -q '^\[INFO\] Running ' "$log"; then
        say "$(elapsed): $(grep -c '^\[.* Tests run: .* in ' "$log") test classes have finished"
      else
        say "$(elapsed): preparing"
      fi
    done
  )
}

# Closing the pipe would not be enough, because a server that a test has left behind can keep it open.
end_progress() {
  (echo end >&7) 2>/dev/null || true
}

elapsed() {
  echo "$((SECONDS / 60)) min $((SECONDS % 60)) s"
}

# Filters Maven's output. It prints Surefire's totals, and everything from an error to the next line about another test class.
show_failures() {
  local line failing=
  while IFS= read -r line || [ -n "$line" ]; do
    case $line in
      '[ERROR]'* | '[FATAL]'*) failing=1 ;;
      '[INFO] Running '* | '['*'] Tests run: '*' in '* | '[INFO] Reactor Summary'*) failing= ;;
    esac
    if [[ $failing || $line =~ ^\[[A-Z]+\]\ Tests\ run:.*Skipped:\ [0-9]+$ ]]; then
      printf '%s\n' "$line"
    fi
  done
}
