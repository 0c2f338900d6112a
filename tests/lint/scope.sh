# shellcheck shell=bash disable=SC2034,SC2154 # This file is a part of tests/run, and shares its variables.
# Decides which files the formatter and the linters check. A file that equals the upstream branch has already passed them in CI.

# A change to one of these paths can cause a finding in any file. The POMs also determine the class path of the linters.
lint_settings=(pom.xml tests/pom.xml tests/lint tests/run tests/src/test/java/io/github/rollcall/checks)
while read -r pom; do lint_settings+=("$pom"); done < <(cd "$root" && find lib -name target -prune -o -name pom.xml -print 2>/dev/null)

# Prints the files below the given paths that differ from the upstream branch, including uncommitted and untracked files.
changed_files() {
  { git diff -z --name-only --no-renames '@{upstream}' -- "$@" && git ls-files -z --others --exclude-standard -- "$@"; } | tr '\0' '\n'
}

# Sets lint to all or changed, and says why. For changed, it also sets lint_list to a file that lists the changed files.
choose_lint_scope() {
  local upstream settings reason
  lint=all
  lint_list=$root/tests/target/changed-files.txt
  mkdir -p tests/target
  [ -z "$lint_all" ] || rm -f tests/target/lint-settings.txt
  forget_outdated_results
  if [ -n "$lint_all" ]; then
    reason=$lint_all
  # Without its own .git, the folder may be inside a repository that knows nothing about these files.
  elif [ ! -e .git ] || ! upstream=$(git rev-parse --abbrev-ref '@{upstream}' 2>/dev/null); then
    reason="there is no upstream branch"
  elif ! settings=$(changed_files "${lint_settings[@]}") || ! changed_files . >"$lint_list"; then
    reason="git cannot compare the files with $upstream"
  elif [ -n "$settings" ]; then
    reason="${settings%%$'\n'*} differs from $upstream and affects the linters"
  else
    lint=changed
    say "linting only the files that differ from $upstream ($(wc -l <"$lint_list") changed); --lint-all lints every file"
    return
  fi
  say "linting every file, because $reason"
}

# The quick tier skips the files that passed in an earlier run. Those results are valid only for the same settings.
forget_outdated_results() {
  local sums
  sums=$(find "${lint_settings[@]}" -type f -exec cksum {} + | sort)
  [ "$sums" != "$(cat tests/target/lint-settings.txt 2>/dev/null)" ] || return 0
  rm -f tests/target/passed-*.txt
  echo "$sums" >tests/target/lint-settings.txt
}

lints_java() {
  [ "$lint" = all ] || grep -q '\.java$' "$lint_list"
}

# Sets checks to Maven's options for the formatter.
choose_maven_checks() {
  checks=(-N)
  # Spotless takes a comma-separated list of regular expressions, so a dot replaces each special character.
  [ "$lint" != changed ] || checks+=("-DspotlessFiles=$(sed -n '/\.java$/{s:[^A-Za-z0-9/]:.:g;s:^:.*/:p;}' "$lint_list" | paste -sd, -)")
}
