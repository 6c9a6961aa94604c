#!/usr/bin/env bash
# Prints the copyright notices and licenses of the libraries that are linked into the binary.
# The texts come from the Debian or Ubuntu packages with which it was built.
set -euo pipefail

libraries=(
  'Asio|libasio-dev'
  'Boost|libboost1.*-dev'
  'Expat|libexpat1-dev'
  '{fmt}|libfmt-dev'
  'FreeXL|libfreexl-dev'
  'gperftools (tcmalloc)|libgoogle-perftools-dev'
  'ldns|libldns-dev'
  'libstdc++ and libgcc|libstdc++-*-dev'
  'minizip|libminizip-dev'
  'OpenSSL|libssl-dev'
  'SQLite|libsqlite3-dev'
  'zlib|zlib1g-dev'
)

heading() { printf '\n======== %s ========\n\n' "$1"; }

echo 'The ipam binary contains the following third-party software.'
for library in "${libraries[@]}"; do
  notice=$(compgen -G "/usr/share/doc/${library#*|}/copyright" | tail -n 1) || {
    echo "third-party-notices: no notice for ${library%|*}; run scripts/setup.sh first" >&2
    exit 1
  }
  heading "${library%|*}"
  cat "$notice"
done
# The notices above refer to these licenses without quoting them.
for license in Apache-2.0 GPL-3 MPL-1.1; do
  heading "$license"
  cat "/usr/share/common-licenses/$license"
done
