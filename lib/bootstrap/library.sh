# shellcheck shell=bash disable=SC2034,SC2154 # The parts of ./jbang share their variables.
# Builds the library of this checkout and installs it into the local Maven repository.

# The sources' names and contents: also what was deleted, or comes from another checkout, counts as a change.
sources() {
  (cd "$here" && find pom.xml lib/pom.xml lib/all/pom.xml lib/src/main -type f -print0 | sort -z | xargs -0 cksum)
}

version() {
  sed -n 's:^ *<version>\(.*\)</version>:\1:p' "$here/pom.xml" | head -n 1
}

library_is_current() {
  [ -f "$1.jar" ] && [ -f "$1-sources.jar" ] && [ -f "$1.sources" ] && [ "$(sources)" = "$(cat "$1.sources")" ]
}

# Puts a file where Maven would, at once: a tool that runs from the old one keeps it.
put() {
  mkdir -p "$(dirname "$2")"
  cp "$1" "$2.new"
  mv -f "$2.new" "$2"
}

# Builds the sources in the folder $new and installs the library, its sources and its POMs. The arguments are the version
# and the commit. The library's jar comes last, because its presence marks a release as installed.
build_library() {
  local target=$group/rollcall/$1/rollcall-$1
  # The phase package would also download and start the plugin for tests.
  maven "$new" -f "$new/lib/pom.xml" "-Drollcall.commit=$2" compile org.apache.maven.plugins:maven-jar-plugin:jar
  "${java%/java}/jar" -cMf "$new/sources.jar" -C "$new/lib/src/main/java" . >&2 || fail "cannot pack the sources, see above" 69
  put "$new/pom.xml" "$group/rollcall-parent/$1/rollcall-parent-$1.pom"
  put "$new/lib/pom.xml" "$target.pom"
  # Releases before 0.4.0 do not have this artifact. Its jar has no classes, and its POM brings all dependencies.
  if [ -f "$new/lib/all/pom.xml" ]; then
    "${java%/java}/jar" -cMf "$new/all.jar" -C "$new/lib/all" pom.xml >&2 || fail "cannot pack rollcall-all, see above" 69
    put "$new/lib/all/pom.xml" "$group/rollcall-all/$1/rollcall-all-$1.pom"
    put "$new/all.jar" "$group/rollcall-all/$1/rollcall-all-$1.jar"
  fi
  put "$new/sources.jar" "$target-sources.jar"
  put "$new/lib/target/rollcall-$1.jar" "$target.jar"
}

install_library() {
  local version
  version=$(version)
  library=$group/rollcall/$version/rollcall-$version
  library_is_current "$library" && return
  need_maven "to build the Rollcall library"
  lock
  if ! library_is_current "$library"; then
    echo "jbang: installing the Rollcall library into $JBANG_REPO" >&2
    new_folder build
    # Built in a copy, so that a checkout that cannot be written to will do.
    (cd "$here" && tar -cf - pom.xml lib/pom.xml lib/all/pom.xml lib/src/main) | tar -xf - -C "$new"
    sources >"$new/sources"
    build_library "$version" "$("$here/lib/commit")"
    put "$new/sources" "$library.sources"
    rm -rf "$new"
    trap - EXIT
  fi
  unlock
}
