#!/usr/bin/env bash
# Prints the copyright notices and licenses of the libraries that are linked into the binary.
# The texts come from the Debian or Ubuntu packages with which it was built.
# With --built-using, prints the source packages and their versions for a Debian control file.
set -euo pipefail

# Each entry has the library's name as `ipam version --verbose` prints it, its Debian package, and
# the license under which we use it.
libraries=(
  'Abseil|libabsl-dev|Apache License 2.0'
  'Asio|libasio-dev|Boost Software License 1.0'
  'Boost|libboost1.*-dev|Boost Software License 1.0'
  'Expat|libexpat1-dev|MIT License'
  'fmt|libfmt-dev|MIT License'
  'FreeXL|libfreexl-dev|Mozilla Public License 1.1, of the three licenses that it offers'
  'ldns|libldns-dev|BSD 3-Clause License'
  'libgcc|libgcc-*-dev|GNU GPL 3 with the GCC Runtime Library Exception'
  'libstdc++|libstdc++-*-dev|GNU GPL 3 with the GCC Runtime Library Exception'
  'minizip|libminizip-dev|zlib License'
  'OpenLDAP|libldap-dev|OpenLDAP Public License 2.8'
  'OpenSSL|libssl-dev|Apache License 2.0'
  'SQLite|libsqlite3-dev|public domain'
  'tcmalloc|libgoogle-perftools-dev|BSD 3-Clause License'
  'utf8proc|libutf8proc-dev|MIT License, and the Unicode license for its data'
  'zlib|zlib1g-dev|zlib License'
)

heading() { printf '\n======== %s ========\n\n' "$1"; }

# Prints the path of the copyright file of the newest installed package that matches the pattern.
notice_of() {
  compgen -G "/usr/share/doc/$1/copyright" | sort -V | tail -n 1 || {
    echo "third-party-notices: $1 is not installed; run scripts/setup.sh first" >&2
    return 1
  }
}

# Runs the g++ whose libraries the binary contains. A build with clang uses those of the default one.
run_gcc() {
  local compiler
  compiler=$("$(dirname "$0")/compiler.sh")
  [[ $compiler != *clang* ]] || compiler=$(CXX='' "$(dirname "$0")/compiler.sh")
  ${compiler#ccache } "$@"
}

# Prints "SOURCE (= VERSION)" for the library with the name $1 and the copyright file $2. Prints
# nothing for the libraries of a compiler that no package has installed.
source_of() {
  local package archive
  package=$(basename "$(dirname "$2")")
  if [[ $1 == libgcc || $1 == libstdc++ ]]; then
    archive=$(run_gcc "-print-file-name=$1.a")
    package=$(dpkg-query -S "$(realpath "$archive")" 2>/dev/null) || return 0
  fi
  dpkg-query -W -f '${source:Package} (= ${source:Version})\n' "${package%%:*}" | sed -n 1p
}

if [ "${1:-}" = --built-using ]; then
  for library in "${libraries[@]}"; do
    IFS='|' read -r name package _ <<<"$library"
    notice=$(notice_of "$package")
    source_of "$name" "$notice"
  done | LC_ALL=C sort -u | paste -sd , | sed 's/,/, /g'
  exit
fi

echo 'The ipam binary contains the following third-party software. Each library is unchanged, and'
echo 'its entry names the source package or the release that has its source code.'
for library in "${libraries[@]}"; do
  IFS='|' read -r name package license <<<"$library"
  notice=$(notice_of "$package")
  heading "$name"
  echo "License: $license"
  source=$(source_of "$name" "$notice")
  if [ -n "$source" ]; then
    printf 'Source package: %s\n\n' "$source"
  else
    version=$(run_gcc -dumpfullversion)
    printf 'Source release: GCC %s, https://gcc.gnu.org/releases.html\n\n' "$version"
    printf "The following notice is that of the distribution's own version of GCC.\n\n"
  fi
  cat "$notice"
done
# The notices above refer to these licenses without quoting them.
for license in Apache-2.0 GPL-3 MPL-1.1; do
  heading "$license"
  cat "/usr/share/common-licenses/$license"
done
