#!/usr/bin/env bash
# Installs the missing packages, builds ipam and runs its tests. See --help.
set -euo pipefail
cd "$(dirname "$0")/.."

# A wrong option or an empty selection is reported before anything is installed.
if command -v python3 >/dev/null && ! python3 tests/runner "$@" --list >/dev/null 2>&1; then
  exec python3 tests/runner "$@"
fi
case " $* " in
  *" --help "* | *" -h "* | *" --list "*) ;;
  *" --all"*) scripts/setup.sh all ;;
  # For root, the runner installs the other packages during the build. It cannot do that for other
  # users, because sudo may have to ask for a password.
  *" --ci "*) if [ "$(id -u)" = 0 ]; then scripts/setup.sh test; else scripts/setup.sh ci; fi ;;
  *) scripts/setup.sh test ;;
esac
exec python3 tests/runner "$@"
