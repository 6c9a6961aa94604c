#!/usr/bin/env bash
# Unpacks Debian 13's Kea 2.6, or Kea 3 from its backports, for the tests of `ipam dhcp sync`.
# It uses the Debian mirror that apt is configured with, and it installs nothing on the machine.
# The packages bring their own C library, so they also run on an older Debian.
#
# usage: scripts/fetch-kea.sh 2.6|3 DIRECTORY
set -euo pipefail

case $#:${1:-} in
  2:2.6) release=trixie ;;
  2:3) release=trixie-backports ;;
  *)
    echo "usage: scripts/fetch-kea.sh 2.6|3 DIRECTORY" >&2
    exit 2
    ;;
esac
target=$(realpath -m "$2")
if [ -x "$target/usr/sbin/kea-dhcp6" ]; then
  exit 0
fi

# shellcheck disable=SC2016  # apt expands these names.
mirror=$(apt-get indextargets --no-release-info --format '$(RELEASE) $(REPO_URI)' |
  awk '$1 ~ /^(bookworm|trixie)$/ && $2 ~ /\/debian\/?$/ && !found++ { print $2 }')
if [ -z "$mirror" ]; then
  echo "Kea $1 was not fetched, because the sources of apt name no mirror of Debian 12 or 13." >&2
  exit 1
fi

mkdir -p "$(dirname "$target")"
work=$(mktemp -d "$target.XXXXXX")
trap 'rm -rf "$work"' EXIT
mkdir -p "$work"/{state/lists/partial,cache/archives/partial,empty,root}
touch "$work/status"
for suite in trixie trixie-backports; do
  echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $suite main"
done >"$work/sources.list"

private_apt() {
  apt-get -qq -o Dir::State="$work/state" -o Dir::State::status="$work/status" \
    -o Dir::Cache="$work/cache" -o Dir::Etc::sourcelist="$work/sources.list" \
    -o Dir::Etc::sourceparts="$work/empty" -o Acquire::Languages=none -o Acquire::http::Timeout=20 \
    -o APT::Sandbox::User="$(id -un)" "$@"
}

private_apt update
private_apt install --download-only --no-install-recommends -t "$release" kea-dhcp{4,6}-server
for package in "$work"/cache/archives/*.deb; do
  dpkg-deb -x "$package" "$work/root"
done
rm -rf "$target"
mv -T "$work/root" "$target"
