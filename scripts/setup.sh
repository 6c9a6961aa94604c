#!/usr/bin/env bash
# Installs the packages that are missing to build and test ipam.
set -euo pipefail

usage() {
  cat <<'TEXT'
Usage: scripts/setup.sh [--list] [build|test|ci|all]

Installs the missing packages on Debian 12, Debian 13 or Ubuntu 24.04, which requires root or sudo.
The services in these packages are neither started nor left enabled. If the system has no g++ 16,
it is installed from conda-forge in /opt/gcc-16, which requires micromamba.

  build    the compiler and the libraries (the default)
  test     also a few small tools for scripts/test.sh
  ci       also the linters, servers and browser for scripts/test.sh --ci
  all      also the tools for scripts/test.sh --all
  --list   print the names of the packages and install nothing

On other systems, the script only checks for the build tools. IPAM_SKIP_SETUP=1 turns it off.
TEXT
}

profile=build
list=
for argument in "$@"; do
  case $argument in
    build | test | ci | all) profile=$argument ;;
    --list) list=1 ;;
    -h | --help) usage; exit 0 ;;
    *) echo "setup: unknown profile '$argument'; use build, test, ci or all" >&2; exit 2 ;;
  esac
done

system=unknown
if [ -r /etc/os-release ]; then
  # shellcheck disable=SC1091
  system=$(. /etc/os-release && echo "${ID:-unknown} ${VERSION_ID:-}")
fi

boost=1.83
[ "$system" != "debian 12" ] || boost=1.81
packages=()
# Each profile includes those below it.
case $profile in
  all)
    packages+=(postgresql wrk buildah podman-compose runc debootstrap iptables)
    [ "$system" != "debian 12" ] || packages+=(golang-github-containernetworking-plugin-dnsname)
    # A domain controller for Active Directory, and the tools that its guides use.
    packages+=(samba samba-ad-dc samba-ad-provision samba-dsdb-modules samba-vfs-modules winbind
      krb5-user)
    ;&
  ci)
    packages+=(clang-22 clang-tidy-22 clang-format-22 libclang-rt-22-dev llvm-22 shellcheck flake8
      mypy git nginx haproxy prometheus zsh fish groff man-db systemd dpkg-dev
      lintian python3-pynetbox ansible bind9 bind9-utils bind9-dnsutils knot pdns-server
      pdns-backend-sqlite3 kea-dhcp4-server dnsmasq-base isc-dhcp-server busybox tinyproxy-bin
      kea-dhcp6-server isc-dhcp-client isc-dhcp-relay ieee-data
      jq socat snmp snmpd chromium-headless-shell
      containernetworking-plugins podman crun libreoffice-calc valgrind gdb)
    # OpenLDAP and LemonLDAP::NG. The portal needs Perl modules that its package does not require.
    packages+=(slapd ldap-utils liblemonldap-ng-portal-perl libplack-perl libnet-ldap-perl
      libcrypt-openssl-bignum-perl libio-socket-timeout-perl libunicode-string-perl
      libgd-securityimage-perl libimage-magick-perl libmime-tools-perl libstring-random-perl
      libcookie-baker-perl libio-string-perl libconvert-base32-perl libio-socket-ssl-perl)
    ;&
  test)
    packages+=(sqlite3 iproute2 faketime openssl)
    ;&
  build)
    packages+=(g++ meson ninja-build pkg-config ccache mold libasio-dev "libboost$boost-dev"
      "libboost-json$boost-dev" "libboost-program-options$boost-dev" libsqlite3-dev libssl-dev
      libgoogle-perftools-dev zlib1g-dev libexpat1-dev libfreexl-dev libldns-dev libminizip-dev
      libldap-dev libkrb5-dev libfmt-dev "libboost-url$boost-dev" libabsl-dev libutf8proc-dev
      doctest-dev curl python3)
    packages+=(ca-certificates) # micromamba needs them to download the compiler.
    # The static OpenSSL of Debian 13 refers to this library.
    [ "$system" != "debian 13" ] || packages+=(libzstd-dev)
    ;;
esac

# Meson looks for the libraries, and each test for its own tools.
check_build_tools() {
  local tool compiler
  compiler=$("$(dirname "$0")/compiler.sh")
  compiler=${compiler#ccache }
  for tool in "${compiler%% *}" meson ninja pkg-config curl python3; do
    command -v "$tool" >/dev/null && continue
    cat >&2 <<TEXT
setup: $tool is missing, and this script cannot install packages on '$system'.
Install the equivalents of these Debian packages, and run the command again:
$(fold -s -w 100 <<<"${packages[*]}")
The build needs at least g++ 16, Asio 1.22, Boost 1.81, SQLite 3.40, OpenSSL 3 and fmt 9.
Static libraries, ccache and mold are optional. The tests need Python 3.11 and Node.js 26.
TEXT
    exit 1
  done
}

as_root() {
  if [ "$(id -u)" = 0 ]; then "$@"; else sudo "$@"; fi
}

# Stops the script unless it can act as root. $1 says why it has to.
need_root() {
  if [ "$(id -u)" != 0 ] && ! command -v sudo >/dev/null; then
    echo "setup: $1, and sudo is not available. Run as root: scripts/setup.sh $profile" >&2
    exit 1
  fi
}

# Prints the files through which systemd, SysV init or cron starts a service.
service_links() {
  {
    find /etc/systemd/{system,user} /etc/rc[2S].d -type l ! -name 'K[0-9]*' ! -lname /dev/null || :
    find /etc/cron.d -type f ! -name '*.*' || :
  } 2>/dev/null | sort
}

# Debian enables a service when it installs it. The tests start their own copies instead.
disable_new_services() {
  local link
  comm -13 <(echo "$links_before") <(service_links) | while read -r link; do
    case $link in
      /etc/rc*) as_root update-rc.d "${link##*/S??}" disable >/dev/null 2>&1 </dev/null ||
        as_root rm -f "$link" ;;
      /etc/cron*) as_root mv "$link" "$link.disabled" ;;
      *) as_root rm -f "$link" ;;
    esac
  done
}

policy=/usr/sbin/policy-rc.d
made_policy=
clean_up() {
  rm -f "$log"
  [ -z "$made_policy" ] || as_root rm -f "$policy"
  disable_new_services
}

apt_get() {
  as_root env DEBIAN_FRONTEND=noninteractive apt-get -qq -o Dpkg::Use-Pty=0 "$@" >"$log" 2>&1
}

install_missing_packages() {
  local installed missing
  installed=$(dpkg-query -W -f '${Package} ${db:Status-Status}\n' "${packages[@]}" 2>/dev/null |
    awk '$2 == "installed" { print $1 }' || true)
  mapfile -t missing < <(printf '%s\n' "${packages[@]}" | grep -vxF -- "$installed")
  [ ${#missing[@]} != 0 ] || return 0
  need_root "packages are missing"
  echo "setup: installing ${missing[*]}"

  log=$(mktemp)
  links_before=$(service_links)
  trap clean_up EXIT
  # This policy keeps the servers from starting during their installation.
  if [[ $profile =~ ci|all && ! -e $policy ]]; then
    made_policy=1
    printf '#!/bin/sh\nexit 101\n' | as_root tee "$policy" >/dev/null
    as_root chmod 755 "$policy"
  fi
  apt_get update || echo "setup: apt-get update failed; using the existing package lists" >&2
  if ! apt_get install -y --no-install-recommends "${missing[@]}"; then
    echo "setup: apt-get install failed:" >&2
    tail -n 15 "$log" >&2
    exit 1
  fi
}

gcc_prefix=/opt/gcc-16

# This runs the compiler, because the command g++-16 remains if its folder is deleted.
has_compiler() {
  local compiler version
  for compiler in "${CXX:-c++}" g++-16; do
    version=$($compiler -dumpversion 2>/dev/null) || continue
    [ "${version%%.*}" -lt 16 ] || return 0
  done
  return 1
}

repair_compiler_permissions() {
  [ -n "$(find "$gcc_prefix" ! -perm -o=r -print -quit 2>/dev/null)" ] || return 0
  need_root "not every user can read $gcc_prefix"
  echo "setup: making $gcc_prefix readable for every user"
  as_root chmod -R a+rX "$gcc_prefix"
}

check_compiler_is_available() {
  if has_compiler || command -v micromamba >/dev/null; then return 0; fi
  echo "setup: ipam needs g++ 16, which '$system' lacks, so nothing was installed. Install that" \
    "compiler, or put micromamba in the PATH so that this script can, and run the command again." >&2
  exit 1
}

install_missing_compiler() {
  ! has_compiler || return 0
  need_root "g++ 16 is missing"
  echo "setup: installing g++ 16 from conda-forge"
  as_root env "PATH=$PATH" "$(dirname "$0")/install-gcc.sh" "$gcc_prefix" /usr/local/bin/g++-16
}

if [ -n "$list" ]; then
  printf '%s\n' "${packages[@]}"
  exit 0
fi
[ "${IPAM_SKIP_SETUP:-}" != 1 ] || exit 0
case $system in
  "debian 12" | "debian 13" | "ubuntu 24.04")
    repair_compiler_permissions
    check_compiler_is_available
    install_missing_packages
    install_missing_compiler
    ;;
  *) check_build_tools ;;
esac
if [[ $profile =~ ci|all && $system = "debian 1"[23] ]]; then
  for version in 2.6 3; do
    "$(dirname "$0")/fetch-kea.sh" "$version" "$(dirname "$0")/../.cache/kea$version" ||
      echo "setup: Kea $version could not be fetched, so its tests cannot run" >&2
  done
fi
