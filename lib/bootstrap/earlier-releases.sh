# shellcheck shell=bash disable=SC2034,SC2154 # The parts of ./jbang share their variables.
# Builds the libraries of the earlier releases that a script requires.

# Prints the earlier releases, each as a line with its version and its commit.
releases() {
  awk -v current="$(version)" '/^[0-9]/ && $1 != current { print $1, $2 }' "$here/lib/releases"
}

release_is_installed() {
  [ -f "$group/rollcall/$1/rollcall-$1.jar" ] && [ -f "$group/rollcall/$1/rollcall-$1.pom" ] &&
    [ -f "$group/rollcall-parent/$1/rollcall-parent-$1.pom" ]
}

# Installs a release up to 0.12.0, whose library is one module, from the folder $new. The argument is the version.
put_single_module() {
  put "$new/pom.xml" "$group/rollcall-parent/$1/rollcall-parent-$1.pom"
  # Releases before 0.4.0 do not have this artifact. Its jar has no classes, and its POM brings all dependencies.
  if [ -f "$new/lib/all/pom.xml" ]; then
    pack "$new/all.jar" "$new/lib/all" pom.xml
    put "$new/lib/all/pom.xml" "$group/rollcall-all/$1/rollcall-all-$1.pom"
    put "$new/all.jar" "$group/rollcall-all/$1/rollcall-all-$1.jar"
  fi
  put_module "$1" lib rollcall
}

# Builds the library of an earlier release from the git history. The arguments are the version and the commit.
install_release() {
  local problem
  release_is_installed "$1" && return
  problem=$(git -C "$here" cat-file -e "$2^{commit}" 2>&1) ||
    fail "cannot build Rollcall $1: commit ${2:0:8} is not in the git history of $here (${problem%%$'\n'*}). Use a full \
git clone, or run 'git fetch --unshallow' in a shallow clone" 69
  need_maven "to build Rollcall $1"
  lock
  if ! release_is_installed "$1"; then
    echo "jbang: installing Rollcall $1 from commit ${2:0:8} into $JBANG_REPO" >&2
    new_folder build
    git -C "$here" archive "$2" pom.xml lib | tar -xf - -C "$new" || fail "cannot read commit $2, see above" 69
    build_library "${2:0:8}"
    if [ -d "$new/lib/src" ]; then put_single_module "$1"; else put_modules "$1"; fi
    rm -rf "$new"
    trap - EXIT
  fi
  unlock
}

# Prints the versions of the library that JBang's arguments and the scripts in the array files require.
required_versions() {
  {
    printf '%s\n' "${args[@]}"
    [ ${#files[@]} = 0 ] || grep -ah '^//DEPS' -- "${files[@]}"
  } | grep -oE 'io\.github\.rollcall:rollcall[a-z-]*:[0-9][0-9A-Za-z.-]*' | sed 's/.*://' | sort -u || true
}

# Installs the earlier releases that are named in the argument, one version per line.
install_releases() {
  local version commit
  while read -r -u 8 version commit; do
    ! grep -qxF "$version" <<<"$1" || install_release "$version" "$commit"
  done 8< <(releases)
}
