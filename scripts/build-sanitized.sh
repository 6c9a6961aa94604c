#!/usr/bin/env bash
# Builds targets with clang and a sanitizer.
set -euo pipefail
cd "$(dirname "$0")/.."

usage() {
  cat <<'TEXT'
Usage: scripts/build-sanitized.sh asan|tsan|fuzz TARGET...

Builds the targets, such as src/server/ipam, in build-asan, build-tsan or build-fuzz.

  asan   with AddressSanitizer and UBSan
  tsan   with ThreadSanitizer
  fuzz   like asan, and with the fuzzers and their coverage
TEXT
}

# A finding ends the process, so code that recovers from it would only cost compile time.
flags="-g1 -fno-omit-frame-pointer -fno-sanitize-recover=all"
flags+=" '-fsanitize-ignorelist=$PWD/tests/ubsan_ignorelist.txt'"
options=("-Db_sanitize=address,undefined" "-Dcpp_args=$flags")
case ${1:-} in
  asan) ;;
  fuzz) options+=(-Dfuzz=true) ;;
  tsan) options=(-Db_sanitize=thread -Dcpp_args=-g1) ;;
  -h | --help) usage; exit 0 ;;
  *) usage >&2; exit 2 ;;
esac
[ "${IPAM_WERROR:-}" != 1 ] || options+=(-Dwerror=true)

build=build-$1
if [ ! -f "$build/build.ninja" ]; then
  # Large groups pay off, because most of each object file comes from the headers.
  CC=clang-22 CXX=clang++-22 CXX_LD=${CXX_LD:-mold} meson setup "$build" -Dtests=true -Dunity=on \
    -Dunity_size=100 -Db_lundef=false -Dportable=false -Dbuildtype=plain -Doptimization=0 \
    "${options[@]}"
fi
jobs=$(scripts/jobs.sh)
ninja -C "$build" -j "$jobs" "${@:2}"
