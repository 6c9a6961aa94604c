#!/usr/bin/env bash
# Prints how many compilers may run at once: one for each processor, as far as they fit into the
# available memory of the machine and of the container. IPAM_JOBS overrides the result.
#
# usage: scripts/jobs.sh [ROOT]    ROOT contains /proc and /sys, and exists for the tests.
set -euo pipefail

root=${1:-}
# The largest groups of sources need about 1.5 GiB. A build with larger groups sets IPAM_JOB_MIB.
job_bytes=$((${IPAM_JOB_MIB:-1536} * 1024 * 1024))

if [ -n "${IPAM_JOBS:-}" ]; then
  if [[ ! $IPAM_JOBS =~ ^[1-9][0-9]*$ ]]; then
    echo "build: IPAM_JOBS is '$IPAM_JOBS'; set it to a positive number, or unset it" >&2
    exit 2
  fi
  echo "$IPAM_JOBS"
  exit
fi

jobs=$(nproc)

fit_into() {
  local fitting=$(($1 / job_bytes))
  [ "$fitting" -ge "$jobs" ] || jobs=$((fitting > 1 ? fitting : 1))
}

value_of() { awk -v key="$1" '$1 == key { print $2 }' "$2" 2>/dev/null || :; }

# A limit of any enclosing control group applies too. Cached files do not count as used memory.
fit_into_groups() {
  local mount=$1 group=${2%/} limit_file=$3 used_key=$4 limit used
  while :; do
    limit=$(cat "$mount$group/$limit_file" 2>/dev/null || :)
    used=$(value_of "$used_key" "$mount$group/memory.stat")
    [[ ! $limit =~ ^[0-9]+$ ]] || fit_into $((limit - ${used:-0}))
    [[ $group = */* ]] || break
    group=${group%/*}
  done
}

available_kib=$(value_of MemAvailable: "$root/proc/meminfo")
[ -z "$available_kib" ] || fit_into $((available_kib * 1024))
if [ -r "$root/proc/self/cgroup" ]; then
  while IFS=: read -r _ controllers group; do
    case ,$controllers, in
      ,,) fit_into_groups "$root/sys/fs/cgroup" "$group" memory.max anon ;;
      *,memory,*)
        fit_into_groups "$root/sys/fs/cgroup/memory" "$group" memory.limit_in_bytes total_rss
        ;;
    esac
  done <"$root/proc/self/cgroup"
fi
echo "$jobs"
