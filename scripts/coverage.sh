#!/usr/bin/env bash
# Branch coverage of raft/core by its unit tests, the scenarios and the simulation. Fails below the
# percentage given (default 95), and names the branches never taken. What counts as a branch:
# scripts/branches.py.
set -euo pipefail
cd "$(dirname "$0")/.."
case ${1:-} in
  -h | --help)
    echo "Usage: scripts/coverage.sh [PERCENT]"
    echo "Measures the branch coverage of raft/core, and fails if it is below PERCENT (default 95)."
    exit 0
    ;;
esac
wanted=${1:-95}
build=build-coverage
mkdir -p build-logs
tests=(tests/unit/raft_core/test_raft_core tests/unit/raft_node/test_raft_node
  tests/simulation/scenarios_without_mutants tests/simulation/test_simulation)

command -v llvm-cov-22 > /dev/null ||
  { echo "coverage: llvm-cov-22 is missing; run scripts/setup.sh ci" >&2; exit 1; }
if [[ ! -e $build/build.ninja ]]; then
  CC=clang-22 CXX=clang++-22 CXX_LD=${CXX_LD:-mold} meson setup "$build" \
    -Dtests=true -Dportable=false -Dbuildtype=plain -Doptimization=1 > build-logs/coverage.log \
    -Dunity=on -Dunity_size=100 \
    '-Dcpp_args=-fprofile-instr-generate -fcoverage-mapping -DCOVERAGE_COUNTERS' \
    '-Dcpp_link_args=-fprofile-instr-generate'
fi
jobs=$(scripts/jobs.sh)
ninja -C "$build" -j "$jobs" "${tests[@]}" >> build-logs/coverage.log

profiles=() objects=()
for test in "${tests[@]}"; do
  profile=$build/$(basename "$test").profraw
  arguments=()
  [[ $test == */scenarios_* ]] && arguments=('--test-case=golden traces*,every scenario passes*')
  LLVM_PROFILE_FILE=$profile "$build/$test" "${arguments[@]}" > "$build/test.log" 2>&1 ||
    { tail -n 40 "$build/test.log"; echo "failed: $test"; exit 1; }
  profiles+=("$profile")
  objects+=(-object "$build/$test")
done
llvm-profdata-22 merge -o "$build/all.profdata" "${profiles[@]}"
report() {
  llvm-cov-22 "$1" -instr-profile "$build/all.profdata" "${objects[@]:1}" "${@:2}" raft/core
}
report report -show-region-summary=false
echo
report export -format=text | python3 scripts/branches.py "$wanted"
