#!/usr/bin/env bash
# How fast ipam is on this machine: clusters of its own under load, beside PostgreSQL and etcd.
set -euo pipefail
cd "$(dirname "$0")/.."
case ${1:-} in
  -h | --help)
    cat <<'TEXT'
Usage: scripts/bench.sh [WHAT] [OPTION...]    run one benchmark (see build/tools/bench --help)
       scripts/bench.sh --all [OPTION...]     run every benchmark three times
       scripts/bench.sh --document FILE...    update the tables in docs/design/performance.md
                                              and tools/bench/README.md from files of --json FILE

Before a benchmark, the script installs missing packages and builds ipam. With --all, it measures
the optimized build, and otherwise the ordinary one.
It compares ipam with PostgreSQL and etcd if they are installed (Debian: postgresql, etcd-server).
Without arguments, it runs `writes --clients 64`.
TEXT
    exit 0
    ;;
  --document)
    shift
    exec tools/bench/results.py "$@" --write docs/design/performance.md tools/bench/README.md
    ;;
  --all)
    shift
    set -- all --tls --kills 3 --late-age 1000000 "$@"
    ;;
esac
[ $# -gt 0 ] || set -- writes --clients 64
scripts/setup.sh build
kind=ordinary
scripts/build.sh build src/server/ipam tools/bench
if [ "$1" = all ]; then
  kind=optimized
  scripts/build.sh --optimized
fi
command -v etcd >/dev/null || set -- "$@" --etcd none
# Debian and Ubuntu keep the PostgreSQL server outside PATH. The newest version is used.
initdb=$(printf '%s\n' /usr/lib/postgresql/*/bin/initdb | sort -V | tail -n 1)
if [ -x "$initdb" ] && [[ " $*" != *" --postgres"* ]]; then
  set -- "$@" --postgres "$(dirname "$initdb")"
fi
commit=$(git describe --always --dirty 2>/dev/null || true)
build/tools/bench "$@" --ipam ./ipam ${commit:+--commit "$commit ($kind build)"}
