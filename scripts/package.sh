#!/usr/bin/env bash
# Makes a Debian package of ipam: binary, systemd units, man pages, completions, documentation.
set -euo pipefail
cd "$(dirname "$0")/.."

usage() {
  cat <<'TEXT'
Usage: scripts/package.sh [--binary FILE] [OUTPUT_DIR]

Writes OUTPUT_DIR/ipam_VERSION_ARCHITECTURE.deb (default: packages/). Without --binary it runs
scripts/build.sh --optimized first. The same sources and binary give the same bytes: all times are those of
the last commit, or SOURCE_DATE_EPOCH. IPAM_MAINTAINER="NAME <MAIL>" signs it. Needs dpkg-dev, python3.

The binary's symbols go into a second package, ipam-dbgsym_VERSION_ARCHITECTURE.deb.
TEXT
}

binary=
output=packages
while [ $# -gt 0 ]; do
  case $1 in
    -h | --help) usage; exit 0 ;;
    --binary) binary=${2:?--binary needs a file}; shift 2 ;;
    -*) echo "package: unknown option '$1' (see --help)" >&2; exit 2 ;;
    *) output=$1; shift ;;
  esac
done
for tool in dpkg-deb dpkg-shlibdeps python3 strip objcopy readelf; do
  command -v $tool >/dev/null ||
    { echo "package: $tool is missing; apt-get install dpkg-dev binutils python3" >&2; exit 1; }
done
if [ -z "$binary" ]; then
  scripts/build.sh --optimized build-optimized
  binary=build-optimized/src/server/ipam
fi
[ -x "$binary" ] || { echo "package: $binary is not there" >&2; exit 1; }

version=$("$binary" --version)
version=${version#ipam }
architecture=$(dpkg --print-architecture)
export SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct 2>/dev/null || date +%s)}
maintainer=${IPAM_MAINTAINER:-The founders of ipam <ipam@ipam.internal>}

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
tree=$work/tree
umask 022
doc=$tree/usr/share/doc/ipam

install -D -m 755 "$binary" "$tree/usr/bin/ipam"
strip --remove-section=.comment --remove-section=.note "$tree/usr/bin/ipam"

scripts/installed_files.py "$binary" "$tree/usr"
mv "$tree/usr/lib" "$tree/lib"  # where Debian 12 has its units
mv "$tree/usr/share/zsh/site-functions" "$tree/usr/share/zsh/vendor-completions"
install -d "$tree/usr/lib/cni"
ln -s ../../bin/ipam "$tree/usr/lib/cni/ipam-cni"
gzip -9n "$tree"/usr/share/man/man1/*

# Every variable of the server with its default, switched off: made from the table of settings.
mkdir -p "$tree/etc/ipam"
"$binary" server --explain-config --output json | python3 -c '
import json, sys
print("""# Settings for ipam.service, one on each line. `ipam server --help` and ipam-server(1)
# describe them, and `systemctl cat ipam` shows where the data is stored.
# Keep secrets in separate files, not here.""")
by_the_unit = ("IPAM_DB_PATH", "IPAM_CLUSTER_MODE", "IPAM_CONFIG_FILE")
for row in json.load(sys.stdin)["settings"]:
    if row["variable"] and row["variable"] not in by_the_unit:
        if row.get("remembered"):  # Uncommenting the line must not open secured data.
            row["default"] = "required"
        print("\n# {help}\n#{variable}={default}".format(**row))
' >"$tree/etc/ipam/ipam.env"

install -D -m 644 /dev/stdin "$tree/usr/share/lintian/overrides/ipam" <<'TEXT'
# The binary is linked statically, so that the same file runs on other distributions.
ipam: embedded-library expat [usr/bin/ipam]
ipam: embedded-library zlib [usr/bin/ipam]
# dpkg has known this field since 1.21.3, but the lintian of Debian 12 does not.
ipam: unknown-field Static-Built-Using
TEXT

cat >"$doc/copyright" <<'TEXT'
Format: https://www.debian.org/doc/packaging-manuals/copyright-format/1.0/
Upstream-Name: ipam
Comment: The binary is statically linked with third-party libraries. Their
 names, versions, copyright notices and the licenses under which ipam uses them
 are in third-party-notices.txt.gz in this directory.

Files: *
Copyright: 2026, the founders of ipam
License: proprietary
 No license has been granted yet.
TEXT
scripts/third-party-notices.sh | gzip -9n >"$doc/third-party-notices.txt.gz"
cat >"$work/changelog" <<TEXT
ipam ($version) unstable; urgency=medium

  * Version $version; what changed is in CHANGELOG.md.

 -- $maintainer  $(date -u -R -d "@$SOURCE_DATE_EPOCH")
TEXT
gzip -9nc "$work/changelog" >"$doc/changelog.gz"

mkdir -p "$tree/DEBIAN" "$work/debian"
printf 'Source: ipam\n\nPackage: ipam\nArchitecture: any\n' >"$work/debian/control"
depends=$(cd "$work" && dpkg-shlibdeps -O "$tree/usr/bin/ipam" 2>/dev/null)
depends=${depends#shlibs:Depends=}
built_using=$(scripts/third-party-notices.sh --built-using)
cat >"$tree/DEBIAN/control" <<TEXT
Package: ipam
Version: $version
Architecture: $architecture
Maintainer: $maintainer
Installed-Size: $(du -sk --exclude=DEBIAN "$tree" | cut -f1)
Depends: $depends
Static-Built-Using: $built_using
Recommends: ca-certificates, ieee-data, snmp
Suggests: libgssapi-krb5-2, nginx | haproxy, prometheus
Section: net
Priority: optional
Description: IP address manager, standalone or as a Raft cluster
 ipam manages IPv4 and IPv6 networks with their allocations, leases and
 reservations, and records who changed what. It has a REST API, a command line
 and a web UI. It runs as a standalone server, or as a cluster of three or more
 nodes that keeps working when one of them fails.
 .
 ipam.service starts a standalone server, and ipam-cluster@N.service starts
 node N of a cluster. ipam-dns-sync.service and ipam-dhcp-sync.service keep DNS
 zones and DHCP reservations equal to the address plan. ipam-scan.timer scans
 networks for hosts that are missing from the address plan, and
 ipam-backup.timer makes a backup every night. ipam-notify@NAME.service delivers
 changes to a webhook or a chat channel. The CNI plugin ipam-cni gives addresses
 to containers.
TEXT
echo /etc/ipam/ipam.env >"$tree/DEBIAN/conffiles"

# A new version is not started by its installation: in a cluster one node is restarted after the
# other, and when is for the administrator to say. Data is left alone even when purged.
cat >"$tree/DEBIAN/postinst" <<'TEXT'
#!/bin/sh
set -e
if [ "$1" = configure ] && [ -d /run/systemd/system ]; then
  systemctl --system daemon-reload >/dev/null || true
fi
TEXT
cat >"$tree/DEBIAN/prerm" <<'TEXT'
#!/bin/sh
set -e
if [ "$1" = remove ] && [ -d /run/systemd/system ]; then
  deb-systemd-invoke stop ipam.service 'ipam-cluster@*.service' \
    ipam-dns-sync.service ipam-dhcp-sync.service ipam-scan.timer ipam-scan.service \
    'ipam-dhcp-sync@*.service' 'ipam-scan@*.timer' 'ipam-scan@*.service' \
    ipam-backup.timer ipam-backup.service 'ipam-notify@*.service' >/dev/null || true
fi
TEXT
cat >"$tree/DEBIAN/postrm" <<'TEXT'
#!/bin/sh
set -e
if [ "$1" = purge ]; then
  # The links that `systemctl enable` made: it does not know units that are gone.
  rm -f /etc/systemd/system/*.wants/ipam.service /etc/systemd/system/*.wants/ipam-cluster@*.service \
    /etc/systemd/system/*.wants/ipam-dns-sync.service \
    /etc/systemd/system/*.wants/ipam-dhcp-sync.service \
    /etc/systemd/system/*.wants/ipam-dhcp-sync@*.service \
    /etc/systemd/system/*.wants/ipam-notify@*.service \
    /etc/systemd/system/*.wants/ipam-scan@*.timer \
    /etc/systemd/system/*.wants/ipam-scan.timer /etc/systemd/system/*.wants/ipam-backup.timer
fi
if [ "$1" = remove ] && [ -d /run/systemd/system ]; then
  systemctl --system daemon-reload >/dev/null || true
fi
TEXT
chmod 755 "$tree"/DEBIAN/{postinst,prerm,postrm}

# Packs the folder $1 into the package $2.
pack() {
  (cd "$1" && find . -path ./DEBIAN -prune -o -type f -printf '%P\0' | LC_ALL=C sort -z |
    xargs -0 md5sum) >"$1/DEBIAN/md5sums"
  find "$1" -exec touch -h -d "@$SOURCE_DATE_EPOCH" {} +
  dpkg-deb --root-owner-group -Zxz --build "$1" "$2" >/dev/null
}

mkdir -p "$output"
package=$output/ipam_${version}_$architecture.deb
pack "$tree" "$package"

# gdb finds the symbols by the binary's build ID, so it never takes those of another build.
headers=$(LC_ALL=C readelf --notes --sections --wide "$binary")
build_id=$(sed -n 's/.*Build ID: //p' <<<"$headers")
symbols_package=$output/ipam-dbgsym_${version}_$architecture.deb
if [[ -z $build_id || $headers != *.symtab* ]]; then
  echo "package: $binary is stripped or has no build ID, so ipam-dbgsym was not made" >&2
else
  symbols=$work/symbols
  objcopy --only-keep-debug --compress-debug-sections "$binary" "$work/ipam.debug"
  install -D -m 644 "$work/ipam.debug" \
    "$symbols/usr/lib/debug/.build-id/${build_id:0:2}/${build_id:2}.debug"
  install -D -m 644 /dev/stdin "$symbols/DEBIAN/control" <<TEXT
Package: ipam-dbgsym
Source: ipam
Version: $version
Architecture: $architecture
Maintainer: $maintainer
Installed-Size: $(du -sk "$symbols" | cut -f1)
Section: debug
Priority: optional
Build-Ids: $build_id
Description: debug symbols for ipam
 gdb uses these symbols for the backtrace of a crash.
TEXT
  pack "$symbols" "$symbols_package"
fi
echo "$package"
