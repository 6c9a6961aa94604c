#!/usr/bin/env bash
# Prints the command of the C++ compiler that a build uses, as a value for CXX. Meson alone would
# take the system's default compiler, which may be too old.
set -euo pipefail

if [ -n "${CXX:-}" ]; then
  echo "$CXX"
  exit
fi
compiler=c++
! command -v g++-16 >/dev/null || compiler=g++-16
# Meson adds ccache only if CXX is not set.
! command -v ccache >/dev/null || compiler="ccache $compiler"
echo "$compiler"
