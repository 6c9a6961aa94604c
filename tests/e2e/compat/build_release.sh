#!/usr/bin/env bash
# Builds the binary of a release, for its recording and for the tests of rolling upgrades.
set -euo pipefail
cd "$(dirname "$0")/../../.."

if [ $# -ne 1 ] || [ "$1" = -h ] || [ "$1" = --help ]; then
  cat <<'TEXT'
Usage: tests/e2e/compat/build_release.sh COMMIT

Builds ipam as of COMMIT in build-released/COMMIT/, where tests/e2e/run.py looks for the previous
release. The clone must have that commit. A binary that is already there is kept.
TEXT
  [ $# -eq 1 ] && exit 0 || exit 2
fi
commit=$1
if ! git cat-file -e "$commit^{commit}" 2>/dev/null; then
  echo "build_release: this clone has no commit $commit; 'git fetch --unshallow' gets it" >&2
  exit 1
fi
folder=build-released/$commit
[ ! -x "$folder/ipam" ] || exit 0
rm -rf "$folder"
mkdir -p "$folder/source"
git archive "$commit" | tar -x -C "$folder/source"
"$folder/source/scripts/build.sh" build src/server/ipam
ln -sfn source/build/src/server/ipam "$folder/ipam"
echo "built $folder/ipam"
