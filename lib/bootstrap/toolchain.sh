# shellcheck shell=bash disable=SC2034,SC2154 # The parts of ./jbang share their variables.
# Finds the JDK and runs Maven.

# Sets java to that of a JDK: JAVA_HOME's, or the PATH's.
find_jdk() {
  local javac version
  if [ -n "${JAVA_HOME:-}" ]; then javac=$JAVA_HOME/bin/javac; else javac=$(command -v javac || true); fi
  [ -x "$javac" ] || fail "no JDK ${JAVA_HOME:+at JAVA_HOME, $JAVA_HOME }was found: install one, version $needs_java \
or later (Debian: apt-get install openjdk-25-jdk-headless; Amazon Linux: dnf install java-25-amazon-corretto-devel)" 69
  java=$(dirname "$(readlink -f "$javac")")/java
  # This file answers without starting a JVM.
  version=$(sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "${java%/bin/java}/release" 2>/dev/null || true)
  [ -n "$version" ] || version=$("$java" -fullversion 2>&1 | sed -n 's/.* version "\([0-9]*\).*/\1/p' || true)
  [ -n "$version" ] || fail "the JDK at ${java%/bin/java} does not start: install version $needs_java or later, or set JAVA_HOME to one" 69
  [ "$version" -ge "$needs_java" ] || fail "the JDK at ${java%/bin/java} is too old \
($version): install version $needs_java or later, or set JAVA_HOME to one" 69
}

need_maven() {
  command -v mvn >/dev/null || fail "Maven is needed $1: install version 3.10 or later from https://maven.apache.org" 69
}

# Runs Maven in a folder of its own, silently; what it says is shown when it fails. For a run this short the JVM's second
# compiler would only cost time.
maven() {
  local folder=$1
  shift
  if ! MAVEN_OPTS="-XX:TieredStopAtLevel=1 ${MAVEN_OPTS:-}" mvn -B -ntp -Dstyle.color=never "-Dmaven.repo.local=$JBANG_REPO" "$@" \
    >"$folder/maven.log" 2>&1 </dev/null; then
    cat "$folder/maven.log" >&2
    fail "Maven failed, see above" 69
  fi
}
