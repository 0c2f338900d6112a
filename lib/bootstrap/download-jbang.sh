# shellcheck shell=bash disable=SC2034,SC2154 # The parts of ./jbang share their variables.
# Downloads JBang, for a host that has none installed.

# Sets jars to JBang's own class path.
fetch_jbang() {
  local home=$cache/jbang-$jbang_version
  if [ ! -d "$home" ]; then
    need_maven "to fetch JBang"
    lock
    if [ ! -d "$home" ]; then
      echo "jbang: fetching JBang $jbang_version" >&2
      new_folder fetch
      # JBang reads every catalog as empty with the older gson that Maven would choose for it.
      cat >"$new/pom.xml" <<POM
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.github.rollcall</groupId>
  <artifactId>jbang-home</artifactId>
  <version>$jbang_version</version>
  <packaging>pom</packaging>
  <dependencies>
    <dependency>
      <groupId>dev.jbang</groupId>
      <artifactId>jbang-cli</artifactId>
      <version>$jbang_version</version>
    </dependency>
    <dependency>
      <groupId>com.google.code.gson</groupId>
      <artifactId>gson</artifactId>
      <version>2.13.2</version>
    </dependency>
  </dependencies>
</project>
POM
      maven "$new" -f "$new/pom.xml" org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies \
        -DincludeScope=runtime "-DoutputDirectory=$new/lib"
      chmod 755 "$new"
      mv "$new" "$home"
      trap - EXIT
    fi
    unlock
  fi
  jars="$home/lib/*"
}
