# shellcheck shell=bash disable=SC2034,SC2154 # The parts of ./jbang share their variables.
# Compares the versions of the library that a script requires with the version of this checkout.

# Prints the versions of the library that JBang's arguments and the scripts in the array files require.
required_versions() {
  {
    printf '%s\n' "${args[@]}"
    [ ${#files[@]} = 0 ] || grep -ah '^//DEPS' -- "${files[@]}"
  } | grep -oE 'io\.github\.rollcall:rollcall[a-z-]*:[0-9][0-9A-Za-z.-]*' | sed 's/.*://' | sort -u || true
}

# Exits with the remedy for a script that requires another version. The argument is that version.
refuse_version() {
  fail "the script requires Rollcall $1, but this checkout has $(version); change the version in the script's //DEPS lines to $(version)" 78
}

# Fails if JBang would look for one of the versions in the variable required only on Maven Central, which does not have the library.
check_required_versions() {
  local other
  [[ " ${args[*]}" != *" --repos"* ]] || return 0
  [ ${#files[@]} = 0 ] || ! grep -aq '^//REPOS' -- "${files[@]}" || return 0
  for other in $required; do
    [ -f "$group/rollcall-parent/$other/rollcall-parent-$other.pom" ] || refuse_version "$other"
  done
}
