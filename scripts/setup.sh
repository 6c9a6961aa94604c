#!/usr/bin/env bash
# Installs what is missing to build (and test) ipam, on Debian 12 and Ubuntu 24.04.
# Does nothing, in a moment, when all is there.
set -euo pipefail

usage() {
  cat <<'TEXT'
Usage: scripts/setup.sh [build|short|test]

Installs the packages that are needed to build and test ipam.

  build   packages to build ipam (the default)
  short   also the packages for scripts/test.sh, such as linters, nginx and faketime
  test    also the packages for scripts/test.sh --all, such as sanitizers, Chromium and haproxy

The script installs only missing packages. It uses apt-get, which requires root or sudo.
If you installed the packages in another way, set IPAM_SKIP_SETUP=1 to skip the check.
TEXT
}

profile=${1:-build}
case $profile in
  build | short | test) ;;
  -h | --help) usage; exit 0 ;;
  *) echo "setup: unknown profile '$profile'; use build, short or test" >&2; exit 2 ;;
esac
[ "${IPAM_SKIP_SETUP:-}" != 1 ] || exit 0

system=unknown
if [ -r /etc/os-release ]; then
  # shellcheck disable=SC1091
  system=$(. /etc/os-release && echo "${ID:-unknown} ${VERSION_ID:-}")
fi

boost=1.81
[ "$system" != "ubuntu 24.04" ] || boost=1.83
packages=(g++ meson ninja-build pkg-config ccache mold libasio-dev "libboost$boost-dev"
  "libboost-json$boost-dev" "libboost-program-options$boost-dev" libsqlite3-dev libssl-dev
  libgoogle-perftools-dev zlib1g-dev libexpat1-dev libfreexl-dev libldns-dev libminizip-dev
  libfmt-dev doctest-dev curl python3)
if [ "$profile" != build ]; then
  packages+=(clang-19 clang-tidy-19 shellcheck flake8 mypy nginx sqlite3 iproute2 faketime prometheus
    openssl)
fi
if [ "$profile" = test ]; then
  packages+=(libclang-rt-19-dev llvm-19 haproxy bind9-utils wrk zsh fish groff man-db systemd dpkg-dev
    lintian chromium python3-pynetbox ansible bind9 bind9-dnsutils knot pdns-server
    pdns-backend-sqlite3 kea-dhcp4-server dnsmasq-base isc-dhcp-server busybox tinyproxy-bin
    containernetworking-plugins podman crun libreoffice-calc)
  # OpenLDAP and LemonLDAP::NG. The portal needs Perl modules that its package does not require.
  packages+=(slapd liblemonldap-ng-portal-perl libplack-perl libnet-ldap-perl
    libcrypt-openssl-bignum-perl libio-socket-timeout-perl libunicode-string-perl
    libgd-securityimage-perl libimage-magick-perl libmime-tools-perl libstring-random-perl
    libcookie-baker-perl libio-string-perl libconvert-base32-perl libio-socket-ssl-perl)
  command -v npm >/dev/null || packages+=(nodejs npm)
fi

if [ "$system" != "debian 12" ] && [ "$system" != "ubuntu 24.04" ]; then
  cat >&2 <<TEXT
setup: this script supports only Debian 12 and Ubuntu 24.04, but this system is '$system'.
Install the following packages, whose names may differ on your system:
  a C++20 compiler (g++ 12 or newer), meson, ninja, pkg-config, curl, python3
  asio 1.22 (the standalone one), boost 1.81 with json and program_options (static libraries),
  sqlite 3.40 and OpenSSL 3 (static libraries), fmt 9, doctest 2.4,
  Expat, FreeXL, ldns, minizip and zlib (static libraries); optional: ccache, mold
TEXT
  [ "$profile" = build ] || echo "  and for the tests: clang 19 with its sanitizer runtimes, nginx," \
    "haproxy, named-checkzone, wrk, sqlite3, iproute2, faketime, prometheus (promtool), openssl, zsh, fish, groff," \
    "man, systemd-analyze, dpkg-dev, lintian, clang-tidy 19, shellcheck, flake8, mypy, chromium," \
    "pynetbox, ansible, BIND, Knot, PowerDNS with SQLite, Kea, dnsmasq, ISC dhcpd, busybox," \
    "the CNI reference plugins, Podman 4, crun, LibreOffice Calc, OpenLDAP, LemonLDAP::NG, Plack" >&2
  echo "Then set IPAM_SKIP_SETUP=1 and run the command again." >&2
  exit 1
fi

# Kea 3 is unpacked next to the installed Kea 2. The tests that need it are skipped without it.
fetch_kea3() {
  [ "$profile" = test ] && [ "$system" = "debian 12" ] || return 0
  "$(dirname "$0")/fetch-kea3.sh" "$(dirname "$0")/../.cache/kea3" ||
    echo "setup: Kea 3 could not be fetched, so its tests will be skipped" >&2
}

# One call for all of them: the names that are not fully installed.
installed=$(dpkg-query -W -f '${binary:Package} ${db:Status-Status}\n' "${packages[@]}" 2>/dev/null |
  awk '$2 == "installed" { sub(/:.*/, "", $1); print $1 }' || true)
missing=()
for package in "${packages[@]}"; do
  grep -qxF -- "$package" <<<"$installed" || missing+=("$package")
done
if [ ${#missing[@]} = 0 ]; then
  fetch_kea3
  exit 0
fi

sudo=()
if [ "$(id -u)" != 0 ]; then
  if ! command -v sudo >/dev/null; then
    echo "setup: packages are missing and sudo is not available." \
      "Run as root: apt-get install ${missing[*]}" >&2
    exit 1
  fi
  sudo=(sudo)
fi
echo "setup: installing ${missing[*]}"

log=$(mktemp)
policy=/usr/sbin/policy-rc.d
made_policy=
cleanup() {
  rm -f "$log"
  [ -z "$made_policy" ] || "${sudo[@]}" rm -f "$policy"
}
trap cleanup EXIT
# The tests run nginx and haproxy themselves: the packages shall not start them as services now.
if [ "$profile" != build ] && [ ! -e "$policy" ]; then
  printf '#!/bin/sh\nexit 101\n' | "${sudo[@]}" tee "$policy" >/dev/null
  "${sudo[@]}" chmod 755 "$policy"
  made_policy=1
fi

apt() {
  "${sudo[@]}" env DEBIAN_FRONTEND=noninteractive apt-get -qq -o Dpkg::Use-Pty=0 "$@" >"$log" 2>&1
}
fail() {
  echo "setup: apt-get $1 failed:" >&2
  tail -n 15 "$log" >&2
  exit 1
}
apt update || echo "setup: apt-get update failed; continuing with the existing package lists" >&2
apt install -y --no-install-recommends "${missing[@]}" || fail "install ${missing[*]}"
fetch_kea3
