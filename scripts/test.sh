#!/usr/bin/env bash
# Sets up, builds and runs all tests; the last line is "N passed, N failed". See --help.
set -euo pipefail
cd "$(dirname "$0")/.."
case " $* " in
  *" --help "* | *" -h "*) exec python3 tests/run_all.py "$@" ;;
  "  ") profile=short ;;
  *) profile="test" ;;
esac
# The packages for the tests take minutes to install, so run_all.py installs them during the build.
# That is only possible for root, because sudo may have to ask for a password.
[ "$(id -u)" != 0 ] || profile=build
scripts/setup.sh "$profile"
exec python3 tests/run_all.py "$@"
