#!/bin/sh
{ # The shell reads up to the closing brace before it runs anything, so an incomplete download is a syntax error.
# Installs tools of Rollcall @VERSION@ from their bundles, on Debian, Ubuntu or Amazon Linux 2023. `./jbang publish` wrote this file.
set -eu
umask 022

version='@VERSION@'
url='@URL@'
# The installer refuses a bundle that does not have this digest.
bundles='
@BUNDLES@'
# On a web server a bundle is named by its digest, and in a release by its version.
named_by='@NAMED_BY@'
patience=${ROLLCALL_RETRY_SECONDS:-300}

usage() {
  redact <<END
Usage: sh install.sh [OPTION]... [TOOL]...
Installs each TOOL in /opt, with its command, manual page, bash completion, systemd units, their scripts and an exclusion from needrestart.

  --package NAME  Also install a system package. The names cron, docker, etcd and jdk work on every supported system,
                  except for jdk on Debian 12.
  --start UNIT    Enable and start a unit. A unit that is already running is restarted, unless its check fails.
  --url URL       The address of the publication (default: $url).

A failed download is retried for ROLLCALL_RETRY_SECONDS (default: 300).
END
}

# The URL of a mirror can have a password, which is never shown.
redact() { sed 's|://.*@|://|'; }
say() { printf 'rollcall-install: %s\n' "$1" | redact >&2; }
fail() { say "error: $2"; exit "$1"; }
has() { command -v "$1" >/dev/null; }

# Runs a command until it succeeds. The first argument describes the command.
retry() {
  task=$1 deadline=$(($(date +%s) + patience))
  shift
  until "$@"; do
    [ "$(date +%s)" -lt "$deadline" ] || fail 69 "cannot $task; see the messages above"
    say "cannot $task; retrying in 5 seconds"
    sleep 5
  done
}

bundle_of() { echo "$1-$version-linux-$architecture.tar.gz"; }
digest_of() { printf '%s\n' "$bundles" | sed -n "s/  $(bundle_of "$1")\$//p"; }

# The arguments are the URL, the digest and the file.
download() {
  curl -fsSL --connect-timeout 20 --speed-time 30 -o "$3" "$1" || return 1
  [ "$(sha256sum <"$3")" = "$2  -" ] || { say "refusing $1: it does not have the expected digest"; return 1; }
}

# Replaces a file atomically.
place() {
  mkdir -p "${2%/*}"
  cp "$1" "$2.new"
  mv -f "$2.new" "$2"
}

# Links a file of the tool's folder "share" into /usr/local/share. Only a link to a version of the same tool is replaced.
link_shared() {
  shared=/usr/local/share/$2
  [ -f "$home/share/$2" ] || return 0
  case $(readlink "$shared") in
    /opt/"$1"-[0-9]*/share/"$2") ;;
    *) if [ -e "$shared" ] || [ -L "$shared" ]; then return 0; fi ;;
  esac
  { mkdir -p "${shared%/*}" && ln -sfn "$home/share/$2" "$shared"; } || say "warning: cannot link $shared; $1 works without it"
}

install_tool() {
  home=/opt/$1-$version staging=/opt/.$1.new link=/usr/local/bin/$1 digest=$(digest_of "$1")
  [ ! -e "$link" ] || grep -q 'Rollcall command' "$link" ||
    fail 78 "$link exists and was not installed by Rollcall, so it was not replaced; see docs/install-reference.md#another-program-has-the-tools-name"
  # The archive of Rollcall's sources unpacks to a folder with the name of the bundle of rollcall.
  [ ! -e "$home/jbang-catalog.json" ] || fail 78 "$home has Rollcall's sources, so it was not replaced; rename that folder"
  if [ "$(cat "$home/.sha256" 2>/dev/null)" != "$digest" ]; then
    rm -rf "$staging"
    mkdir -p "$staging"
    # A failed installation must not leave the disk full.
    trap 'rm -rf "$staging"' EXIT
    if [ "$named_by" = digest ]; then from=$url/sha256/$digest; else from=$url/$(bundle_of "$1"); fi
    retry "download the bundle of $1 from $from" download "$from" "$digest" "$staging/bundle"
    tar -xzf "$staging/bundle" -C "$staging" || fail 69 "cannot unpack $1 in /opt; see the messages above"
    "$staging/$1-$version/bin/$1" --version >/dev/null || fail 70 "$1 does not start on this system, so it was not installed"
    # After a power failure, the digest must not be on the disk without the files.
    sync -f "$staging"
    echo "$digest" >"$staging/$1-$version/.sha256"
    trap - EXIT
    [ ! -e "$home" ] || mv "$home" "$staging/replaced"
    mv "$staging/$1-$version" "$home"
    ! has restorecon || restorecon -R "$home"
  fi
  rm -rf "$staging"
  mkdir -p "${link%/*}"
  ln -sf "$home/bin/$1" "$link"
  # The scripts come first, because a unit does not start without them.
  for file in "$home"/libexec/*; do
    [ ! -f "$file" ] || place "$file" "/usr/local/libexec/rollcall/$1/${file##*/}"
  done
  for file in "$home"/lib/systemd/system/*; do
    unit=/etc/systemd/system/${file##*/}
    if [ "$(readlink "$unit")" = /dev/null ]; then
      say "${unit##*/} is masked, so it was not replaced"
    elif [ -f "$file" ]; then
      place "$file" "$unit"
    fi
  done
  for file in "$home"/etc/needrestart/conf.d/*; do
    [ ! -f "$file" ] || place "$file" "/etc/needrestart/conf.d/${file##*/}"
  done
  link_shared "$1" "man/man1/$1.1"
  link_shared "$1" "bash-completion/completions/$1"
  say "installed $1 $version"
}

apt_install() {
  export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1
  # One unreachable repository must not prevent an installation from another.
  apt-get -q update || true
  apt-get -q -y -o DPkg::Lock::Timeout=60 -o Dpkg::Options::=--force-confold install "$@" </dev/null && return
  # apt does not continue by itself after an installation was interrupted.
  dpkg --force-confold --configure --pending </dev/null
  return 1
}

# Installs packages that are missing. The first argument has their names on Debian and Ubuntu, the second on Amazon Linux.
# shellcheck disable=SC2086 # An argument can have several names.
install_packages() {
  if has apt-get; then
    # shellcheck disable=SC2016 # dpkg-query expands the field.
    [ "$(dpkg-query -W -f '${db:Status-Status}\n' $1 2>&1 | sort -u)" = installed ] || retry "install $1" apt_install $1
  elif has dnf; then
    rpm -q $2 >/dev/null || retry "install $2" dnf -y install $2
  else
    fail 78 "cannot install $1: this system has neither apt-get nor dnf"
  fi
}

has_jdk() { javac -version 2>&1 | grep -Eq '^javac (2[5-9]|[3-9][0-9])'; }

# Succeeds only if apt has read all of its sources, and none of them has the package.
apt_lacks() { has apt-get && apt-get -q --error-on=any update && ! apt-cache show "$1" >/dev/null 2>&1; }

install_jdk() {
  has_jdk || apt_lacks openjdk-25-jdk-headless || install_packages openjdk-25-jdk-headless java-25-amazon-corretto-devel
  has_jdk || fail 78 'Rollcall needs JDK 25 or later as javac on the PATH: install or select one, or use a bundle'
}

install_etcd() {
  if ! has etcd; then
    # The package's own unit must not start and create a cluster.
    [ -e /etc/systemd/system/etcd.service ] || systemctl mask etcd.service
    # Amazon Linux has etcd in its supplementary repository, SPAL.
    has apt-get || install_packages etcd-server spal-release
    install_packages 'etcd-server etcd-client' etcd
  fi
  found=$(ETCD_UNSUPPORTED_ARCH=arm64 etcd --version) || fail 78 'etcd is installed but does not start'
  case $found in *'etcd Version: 2.'* | *'etcd Version: 3.'[0-3].*)
    fail 78 'Rollcall needs etcd 3.4 or later, and this host has an older version; see docs/install-reference.md#etcd-is-too-old' ;;
  esac
  id etcd >/dev/null 2>&1 || useradd --system --home-dir /var/lib/etcd etcd
  systemctl unmask etcd.service
}

install_package() {
  case $1 in
    cron)
      install_packages cron cronie
      # Amazon Linux does not start a service when it is installed.
      has apt-get || systemctl enable --now --no-block crond
      ;;
    docker) has dockerd || install_packages docker.io docker ;;
    etcd) install_etcd ;;
    jdk) install_jdk ;;
    *) install_packages "$1" "$1" ;;
  esac
}

# A unit cannot start without its settings, and `systemctl start --no-block` does not report that.
require_settings() {
  for file in $(systemctl show --value -p EnvironmentFiles "$1" | sed -n 's|^\(/etc/default/[^ ]*\) (ignore_errors=no)$|\1|p'); do
    [ -e "$file" ] || fail 78 "cannot start $1: $file does not exist; write the unit's settings to that file"
  done
}

# Prints the tool of a daemon's unit. It fails for any other unit.
tool_of() {
  case $1 in
    elb-presence@*.service | server-with-presence.service) echo elb-presence ;;
    lbmanager.service | lbmanager-announce@*.service) echo lbmanager ;;
    etcd-presence.service) echo etcd-presence ;;
    etcd-in-group.service | etcd-watch.service) echo etcd-aws-cluster ;;
    *) return 1 ;;
  esac
}

is_among() {
  case " $2 " in *" $1 "*) true ;; *) false ;; esac
}

# Prints the exit code of a unit's check if a restart would leave the unit out of service, and shows the mistake. It prints nothing
# for another unit, and for a result that may be temporary. $2 lists the units that are serving.
obstacle_to_restart() (
  service=$(systemctl show --value -p Id "$1")
  checker=/usr/local/bin/$(tool_of "$service") && grep -qs 'Rollcall command' "$checker" || exit 0
  # After a timeout, the check's transient unit would keep a pipe open.
  errors=$(mktemp) || exit 0
  trap 'rm -f "$errors"' EXIT
  # A repair must not wait long for AWS or etcd.
  code=0
  report=$(timeout 30 "$checker" --check-unit "$service" 2>"$errors" </dev/null) || code=$?
  [ $code != 0 ] || exit 0
  if [ -z "$report" ]; then
    say "warning: $service could not be checked; to see why, run ${checker##*/} --check-unit $service"
    exit 0
  elif is_among "$1" "$2"; then
    is_among $code '64 77 78' || exit 0
  else
    # The unit may be waiting for its first load balancer or role. A member of etcd starts despite some invalid values.
    [ $code = 64 ] && { [ "$service" != etcd-in-group.service ] || grep -q 'Unknown option' "$errors"; } || exit 0
  fi
  printf '%s\n' "$report" | cat - "$errors" >&2
  echo $code
)

# shellcheck disable=SC2086 # Each list has several names.
start_units() {
  serving=
  for unit; do
    require_settings "$unit"
    [ "$(systemctl is-active "$unit")" = active ] || continue
    # The restart of a service also restarts the units that follow it.
    for name in "$unit" $(systemctl show --value -p BoundBy "$unit"); do
      [ "$(systemctl is-active "$name")" != active ] || serving="$serving ${name%.service}"
    done
  done
  systemctl enable "$@" || fail 78 "cannot enable $*; see the messages above"
  # If a package's etcd is running, systemd now treats it as etcd-in-group, and only a restart replaces it.
  running=
  for unit; do
    case $(systemctl is-active "$unit") in active | activating) running="$running $unit" ;; esac
  done
  # All checks come first, so that a mistake causes no restart at all.
  checked=
  for unit in $running $serving; do
    ! is_among "${unit%.service}" "$checked" || continue
    checked="$checked ${unit%.service}"
    code=$(obstacle_to_restart "${unit%.service}" "$serving")
    [ -z "$code" ] ||
      fail "$code" "the check of $unit has failed, so no unit was started or restarted; correct the problem above before its next restart, and run the installer again"
  done
  # Nothing waits for the units, because some become ready only when other instances have started.
  [ -z "$running" ] || systemctl restart --no-block $running || fail 78 "cannot restart$running; see the messages above"
  systemctl start --no-block "$@" || fail 78 "cannot start $*; see the messages above"
}

# apt-get would remove a package whose name is followed by a hyphen. A misplaced argument can be a secret, so it is not shown.
require_name() {
  case $2 in '' | -* | *- | *[!A-Za-z0-9@._:+-]*) fail 64 "argument $position is not a valid name for $1" ;; esac
}

tools='' packages='' units=''
architecture=$(uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/')
count=$#
while [ $# -gt 0 ]; do
  position=$((count - $# + 1))
  case $1 in
    --package) position=$((position + 1)); require_name "$1" "${2-}"; packages="$packages $2"; shift ;;
    --start) position=$((position + 1)); require_name "$1" "${2-}"; units="$units $2"; shift ;;
    --url)
      case ${2-} in http://?* | https://?*) url=${2%/} ;; *) fail 64 '--url needs an http or https URL' ;; esac
      shift
      ;;
    -h | --help) usage; exit ;;
    --*) fail 64 "unknown option '${1%%[!a-z-]*}'; an option and its value are separate arguments; see --help" ;;
    -*) fail 64 "unknown option '$(printf %.2s "$1")'; see --help" ;;
    *)
      case $1 in '' | *[!a-z0-9-]*) fail 64 "argument $position is not a valid name for a tool" ;; esac
      [ -n "$(digest_of "$1")" ] || fail 78 "this publication has no bundle of '$1' $version for $architecture"
      tools="$tools $1"
      ;;
  esac
  shift
done
[ -n "$tools$packages$units" ] || fail 64 'nothing to install; see --help'
case $patience in '' | 0?* | *[!0-9]*) fail 64 "ROLLCALL_RETRY_SECONDS is '$patience': expected a number of seconds" ;; esac
[ "$(id -u)" = 0 ] || fail 77 'run the installer as root'

if [ -n "$tools" ]; then
  # Installations wait for each other.
  exec 9>/run/rollcall-install.lock
  flock 9
  for tool in $tools; do install_tool "$tool"; done
  exec 9>&-
  [ ! -d /run/systemd/system ] || systemctl daemon-reload ||
    fail 1 'the tools are installed, but systemd did not load their units; correct the problem above, and run the installer again'
fi
for package in $packages; do install_package "$package"; done
# shellcheck disable=SC2086 # The list has several names.
[ -z "$units" ] || start_units $units
}
