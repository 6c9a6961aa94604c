#!/usr/bin/env bash
# Builds ipam and makes the link ./ipam to it.
set -euo pipefail
cd "$(dirname "$0")/.."

groups=(-Dunity=on -Dunity_size=38)
warnings=()
[ "${IPAM_WERROR:-}" != 1 ] || warnings=(-Dwerror=true)
level=1
instrument=()
case ${1:-} in
  --optimized)
    level=2
    groups=(-Dunity=on -Dunity_size=100)
    export IPAM_JOB_MIB=2560
    instrument=(-Db_pgo=generate -Db_lto=false)
    set -- "${2:-build-optimized}"
    ;;
  --single) groups=(); shift ;;
  -h | --help)
    cat <<'TEXT'
Usage: scripts/build.sh [--single] [BUILD_DIR [TARGET...]]
       scripts/build.sh --optimized [BUILD_DIR]

Configures BUILD_DIR (default: build) where needed, with the mold linker if there is one, and
builds the targets (default: the binary alone; `all` builds the tests too). Only with targets given
are the tests part of BUILD_DIR, so that `meson install` does not build them.

Sources are compiled in groups, which takes a third of the time for all of them. With --single a new
BUILD_DIR compiles each by itself, which is quicker for whoever changes one file at a time.

The ordinary build uses -O1, which compiles sooner. With IPAM_WERROR=1, warnings are errors.
One compiler runs for each processor and 1.5 GiB of available memory, unless IPAM_JOBS sets a number.

--optimized makes a faster binary with -O2, profile-guided and link-time optimization, in BUILD_DIR
(default: build-optimized). It builds ipam, runs a mixed load on loopback, and builds it again, so
it takes several times as long. It requires g++, and 2.5 GiB for each compiler.
TEXT
    exit 0
    ;;
esac
build=${1:-build}
shift || true
targets=("$@")
tests=(-Dtests=true)
[ ${#targets[@]} -gt 0 ] || { targets=(src/server/ipam); tests=(); }

for tool in meson ninja; do
  command -v $tool >/dev/null || { echo "build: $tool is missing; run scripts/setup.sh" >&2; exit 1; }
done

jobs=$(scripts/jobs.sh)

if [ ! -f "$build/build.ninja" ]; then
  if [ -z "${CXX_LD:-}" ] && command -v mold >/dev/null; then
    export CXX_LD=mold
  fi
  CXX=$(scripts/compiler.sh)
  export CXX
  log=$(mktemp)
  trap 'rm -f "$log"' EXIT
  if ! meson setup "$build" -Doptimization=$level "${tests[@]}" "${groups[@]}" "${warnings[@]}" \
    "${instrument[@]}" >"$log" 2>&1; then
    tail -n 30 "$log" >&2
    echo "build: meson setup failed; scripts/setup.sh installs what a build needs" >&2
    exit 1
  fi
  sed -n 's/^Message: note:/build:/p' "$log" >&2
elif [ ${#instrument[@]} -gt 0 ]; then
  meson configure "$build" -Doptimization=$level "${groups[@]}" "${instrument[@]}"
elif [ ${#tests[@]} -gt 0 ] &&
  ! grep -q '"name": "tests", "value": true' "$build/meson-info/intro-buildoptions.json"; then
  meson setup --reconfigure "$build" "${tests[@]}" >/dev/null
fi
if [ ${#warnings[@]} -gt 0 ] &&
  ! grep -q '"name": "werror", "value": true' "$build/meson-info/intro-buildoptions.json"; then
  meson configure "$build" "${warnings[@]}"
fi
# The compiler touches gigabytes of fresh memory, which takes fewer page faults with huge pages.
export GLIBC_TUNABLES=${GLIBC_TUNABLES:-glibc.malloc.hugetlb=1}
# Or ccache would keep nothing that has the precompiled header.
export CCACHE_SLOPPINESS=pch_defines,time_macros
# These let ccache serve another clone of the same sources. Unless it knows that a compiler such as
# `c++` is g++, it compares the times of the files in the precompiled header.
export CCACHE_BASEDIR=$PWD
if ! grep -q '^ command = .*clang' "$build/build.ninja"; then
  export CCACHE_COMPILERTYPE=gcc
fi
ninja -C "$build" -j "$jobs" "${targets[@]}"

# Both builds use one directory, because g++ looks for each profile beside its object file.
if [ ${#instrument[@]} -gt 0 ]; then
  echo "build: training the instrumented binary"
  find "$build" -name '*.gcda' -delete
  tools/train.py "$build/src/server/ipam"
  meson configure "$build" -Db_pgo=use -Db_lto=true -Db_lto_threads="$jobs"
  ninja -C "$build" -j "$jobs" "${targets[@]}"
fi

if [ -x "$build/src/server/ipam" ]; then
  if [ -e ipam ] && [ ! -L ipam ]; then
    echo "build: ./ipam is not a link of ours; left as it is" >&2
  else
    ln -sfn "$build/src/server/ipam" ipam
  fi
fi
