# shellcheck shell=bash disable=SC2034,SC2154 # The parts of ./jbang share their variables.
# Builds the modules of this checkout and installs them into the local Maven repository.

# Prints each module of the checkout in the given folder, as a line with the module's folder and its artifact.
modules() {
  awk -F'[<>]' '$2 == "module" { name = $3; sub(/.*\//, "", name); print "lib/" $3, (name == "rollcall" ? name : "rollcall-" name) }' \
    "$1/lib/pom.xml"
}

# Prints the files from which the library is built, each followed by a null character.
source_files() {
  (cd "$here" && find pom.xml lib -name target -prune -o -type f \( -name pom.xml -o -path '*/src/main/*' \) -print0)
}

# Prints these files as a tar archive. It names their folders, because the tar of BusyBox cannot read a list of files.
pack_sources() {
  (cd "$here" && find pom.xml lib -name target -prune -o \( -name pom.xml -o -path '*/src/main' \) -prune -print0 | xargs -0 tar -cf -)
}

# The sources' names and contents: also what was deleted, or comes from another checkout, counts as a change.
sources() {
  source_files | sort -z | (cd "$here" && xargs -0 cksum)
}

version() {
  sed -n 's:^ *<version>\(.*\)</version>:\1:p' "$here/pom.xml" | head -n 1
}

# Succeeds if every module is installed from today's sources. The argument is the version.
library_is_current() {
  local artifact merged=$group/rollcall/$1/rollcall-$1
  while read -r _ artifact; do
    [ -f "$group/$artifact/$1/$artifact-$1.jar" ] || return 1
  done < <(modules "$here")
  [ -f "$merged-sources.jar" ] && [ -f "$merged.sources" ] && [ "$(sources)" = "$(cat "$merged.sources")" ]
}

# Puts a file where Maven would, at once: a tool that runs from the old one keeps it.
put() {
  mkdir -p "$(dirname "$2")"
  cp "$1" "$2.new"
  mv -f "$2.new" "$2"
}

# Writes the contents of a folder into a jar. The arguments are the jar, the folder, and the path in the folder.
pack() {
  "${java%/java}/jar" -J-XX:TieredStopAtLevel=1 -cMf "$1" -C "$2" "$3" >&2 || fail "cannot pack $2, see above" 69
}

# Writes the sources of each module in the folder $new into a jar. The merged jar has the sources of all modules.
build_source_jars() {
  local folder artifact
  while read -r folder artifact; do
    [ -d "$new/$folder/src/main/java" ] || continue
    pack "$new/$artifact-sources.jar" "$new/$folder/src/main/java" .
    cp -R "$new/$folder/src/main/java/." "$new/all-sources"
  done < <(modules "$new")
  pack "$new/rollcall-sources.jar" "$new/all-sources" .
}

# Builds the jars from the sources in the folder $new. The argument is the commit.
build_library() {
  # The phase package would also download and start the plugin for tests. Ctrl-C ends both commands of a pipeline.
  build_source_jars | maven "$new" -f "$new/lib/pom.xml" "-Drollcall.commit=$1" -Drollcall.merge=compile \
    compile org.apache.maven.plugins:maven-jar-plugin:jar
}

# Installs a module that was built in $new. The arguments are the version, the module's folder, and its artifact.
put_module() {
  local target=$group/$3/$1/$3-$1
  [ ! -f "$new/$3-sources.jar" ] || put "$new/$3-sources.jar" "$target-sources.jar"
  put "$new/$2/pom.xml" "$target.pom"
  put "$new/$2/target/$3-$1.jar" "$target.jar"
}

# Installs all modules that were built in $new. The argument is the version. The merged jar comes last, because its presence
# marks a release as installed.
put_modules() {
  local folder artifact merged
  put "$new/pom.xml" "$group/rollcall-parent/$1/rollcall-parent-$1.pom"
  put "$new/lib/pom.xml" "$group/rollcall-lib/$1/rollcall-lib-$1.pom"
  while read -r folder artifact; do
    if [ "$artifact" = rollcall ]; then
      merged=$folder
    else
      put_module "$1" "$folder" "$artifact"
    fi
  done < <(modules "$new")
  put_module "$1" "$merged" rollcall
}

install_library() {
  local version
  version=$(version)
  library=$group/rollcall/$version/rollcall-$version
  library_is_current "$version" && return
  need_maven "to build the Rollcall library"
  lock
  if ! library_is_current "$version"; then
    echo "jbang: installing the Rollcall library into $JBANG_REPO" >&2
    new_folder build
    # Built in a copy, so that a checkout that cannot be written to will do.
    pack_sources | tar -xf - -C "$new"
    sources >"$new/sources"
    build_library "$("$here/lib/commit")"
    # An interrupted installation leaves modules of two builds, which must not count as current.
    rm -f "$library.sources"
    put_modules "$version"
    put "$new/sources" "$library.sources"
    rm -rf "$new"
    trap - EXIT
  fi
  unlock
}
