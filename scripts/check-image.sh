#!/usr/bin/env bash
# Builds the image with the repository's Dockerfile and forms the cluster of examples/cluster from it.
set -euo pipefail
cd "$(dirname "$0")/.."

usage() {
  cat <<'TEXT'
Usage: scripts/check-image.sh [--ordinary] [--keep] [--ccache] [WORK_DIR]

Builds the container image from the Dockerfile and tests it. The script starts three nodes and nginx
from examples/cluster/docker-compose.yml, runs the curl commands of
tests/e2e/operations/compatible_commands.md, writes to one node and reads from another. It kills the
leader, checks that writes continue, and stops all containers. Finally, it installs a Debian package
of the image's binary on a plain Debian system.

The check makes an optimized build, and it needs 10 GB in WORK_DIR (default: a new directory in
/tmp). It requires root on Debian 12, free ports 8080 to 8083, and network access for packages.
It uses buildah and podman, so Docker is not required. If debian:bookworm cannot be pulled from a
registry, the script creates it with debootstrap, and copies this machine's
/usr/local/share/ca-certificates into it.

  --ordinary   make the ordinary build, as docker-compose does, which is several times quicker
  --keep       keep WORK_DIR at the end; a later run with the same WORK_DIR reuses its images
  --ccache     use this machine's compiler cache, so that a second build takes a few minutes
TEXT
}

build=optimized
keep=
volumes=()
home=~root  # in the image
work=
for argument in "$@"; do
  case $argument in
    -h | --help) usage; exit 0 ;;
    --ordinary) build=ordinary ;;
    --keep) keep=1 ;;
    --ccache) volumes=(--volume "$(ccache -k cache_dir):$home/.cache/ccache") ;;
    -*) echo "check-image: unknown option '$argument' (see --help)" >&2; exit 2 ;;
    *) work=$argument ;;
  esac
done
[ "$(id -u)" = 0 ] || { echo "check-image: run this script as root" >&2; exit 1; }

say() { printf '%s %4d s  %s\n' "$(date +%T)" "$SECONDS" "$*"; }
fail() { echo "check-image: $*" >&2; exit 1; }

for program in buildah podman podman-compose runc debootstrap iptables micromamba; do
  command -v $program >/dev/null || fail "$program is missing; run scripts/setup.sh all"
done

[ -n "$work" ] || work=$(mktemp -d /tmp/ipam-image-XXXXXX)
mkdir -p "$work"
work=$(cd "$work" && pwd)
# It is deleted at the end: only what is this script's own.
if [ ! -e "$work/storage.conf" ] && [ -n "$(ls -A "$work")" ]; then
  echo "check-image: $work contains other files; choose an empty or new directory" >&2
  exit 1
fi
# A storage and a configuration of its own: nothing of this machine's containers is touched. vfs and
# runc work inside containers, too, and so do limits no higher than the container's.
cat >"$work/storage.conf" <<TEXT
[storage]
driver = "vfs"
graphroot = "$work/storage"
runroot = "$work/run"
TEXT
cat >"$work/containers.conf" <<TEXT
[network]
network_config_dir = "$work/networks"
[containers]
default_ulimits = ["nofile=1024:1024", "nproc=1024:1024"]
[engine]
runtime = "runc"
cgroup_manager = "cgroupfs"
events_logger = "file"
TEXT
export CONTAINERS_STORAGE_CONF=$work/storage.conf CONTAINERS_CONF=$work/containers.conf
export BUILDAH_ISOLATION=chroot
export BUILDAH_FORMAT=docker  # the OCI format has no health checks

compose_file=examples/cluster/docker-compose.yml
formed=  # set once there may be containers
compose() { podman-compose -f "$compose_file" -p ipamcheck "$@"; }
cleanup() {
  local code=$?
  if [ $code != 0 ] && [ -n "$formed" ]; then
    for node in node1 node2 node3 nginx; do
      echo "--- the end of the log of $node" >&2
      podman logs --tail 15 "ipamcheck_${node}_1" >&2 2>&1 || true
    done
  fi
  if [ -n "$formed" ]; then
    compose down -v >/dev/null 2>&1 || true
    podman network rm -f ipamcheck_default >/dev/null 2>&1 || true
  fi
  [ -n "$keep" ] || rm -rf "$work"
}
trap cleanup EXIT

# ---- images ----
have() { buildah inspect --type image "$1" >/dev/null 2>&1; }
slim=docker.io/library/debian:bookworm-slim
if ! have docker.io/library/debian:bookworm || ! have $slim; then
  if timeout 60 buildah pull -q docker.io/library/debian:bookworm >/dev/null 2>&1 &&
    timeout 60 buildah pull -q $slim >/dev/null 2>&1; then
    say "pulled debian:bookworm"
  else
    say "cannot pull debian:bookworm; creating it with debootstrap"
    rm -rf "$work/root"
    debootstrap --variant=minbase bookworm "$work/root" >"$work/debootstrap.log" 2>&1 ||
      fail "debootstrap failed; see $work/debootstrap.log"
    (cd "$work/root" && rm -rf var/cache/apt/archives/*.deb var/lib/apt/lists/*)
    # As in the registry's: packages are unpacked without a wait for the disk after each file.
    echo force-unsafe-io >"$work/root/etc/dpkg/dpkg.cfg.d/unsafe-io"
    # A proxy that inspects TLS needs this machine's own authorities. They take effect only if the
    # Dockerfile installs ca-certificates, which the base must lack, as the registry's does.
    authorities=/usr/local/share/ca-certificates
    [ ! -d $authorities ] || cp -rL $authorities "$work/root/usr/local/share/"
    base=$(buildah from scratch)
    buildah copy -q "$base" "$work/root" / >/dev/null
    buildah config --cmd bash \
      --env PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin "$base"
    buildah commit -q "$base" docker.io/library/debian:bookworm >/dev/null
    buildah tag docker.io/library/debian:bookworm $slim
    buildah rm "$base" >/dev/null
    rm -rf "$work/root"
  fi
fi
mamba=docker.io/mambaorg/micromamba:2
if ! have $mamba && ! timeout 60 buildah pull -q $mamba >/dev/null 2>&1; then
  say "cannot pull $mamba; using the micromamba of this machine"
  base=$(buildah from scratch)
  buildah copy -q "$base" "$(command -v micromamba)" /bin/micromamba >/dev/null
  buildah commit -q --rm "$base" $mamba >/dev/null
fi
if have localhost/ipam; then
  say "reusing the image in $work, so the Dockerfile is not checked"
else
  say "building the image; the log is $work/build.log"
  nice buildah bud --pull-never "${volumes[@]}" --build-arg IPAM_BUILD=$build \
    -t localhost/ipam . >"$work/build.log" 2>&1 ||
    { tail -n 20 "$work/build.log" >&2; fail "the image does not build"; }
fi
size=$(podman image inspect localhost/ipam --format '{{.Size}}')
base_size=$(podman image inspect $slim --format '{{.Size}}')
say "image: $((size / 1000000)) MB, of which debian:bookworm-slim is $((base_size / 1000000)) MB"
[ "$(podman image inspect localhost/ipam --format '{{.Config.User}}')" = ipam ] ||
  fail "the image runs as root"
podman run --rm --network none --entrypoint test localhost/ipam \
  -s /etc/ssl/certs/ca-certificates.crt || fail "the image has no CA certificates"
if ! have docker.io/library/nginx:stable &&
  ! timeout 60 buildah pull -q docker.io/library/nginx:stable >/dev/null 2>&1; then
  say "creating nginx:stable from Debian's nginx package"
  front=$(buildah from $slim)
  buildah run "$front" -- sh -c 'apt-get -qq update && DEBIAN_FRONTEND=noninteractive apt-get -qq -y \
    --no-install-recommends install nginx-light curl' >"$work/nginx.log" 2>&1 ||
    fail "cannot create the nginx image; see $work/nginx.log"
  buildah config --cmd '["nginx", "-g", "daemon off;"]' --port 80 --stop-signal SIGQUIT "$front"
  buildah commit -q "$front" docker.io/library/nginx:stable >/dev/null
  buildah rm "$front" >/dev/null
fi

# ---- the cluster ----
name() { echo "ipamcheck_$1_1"; }
api() { curl -fsS -m 10 "http://localhost:$1/api/v1$2" "${@:3}"; }
field() { python3 -c 'import json,sys; print(json.load(sys.stdin)[sys.argv[1]])' "$1"; }
wait_for() {  # what, command...
  local deadline=$((SECONDS + 90))
  until "${@:2}" >/dev/null 2>&1; do
    [ $SECONDS -lt $deadline ] || fail "timed out after 90 s waiting until $1"
    sleep 0.2
  done
}
allocate() {  # port: an address
  api "$1" /allocations -H 'Content-Type: application/json' -d '{"cidr": "10.0.0.0/16"}' | field ip
}

# Runs the guide's curl commands as they are written, except that net-123 becomes a real ID.
run_guide_commands() {
  local commands command expected status network=
  mapfile -t commands < <(sed -e :a -e '/\\$/{N; s/\\\n *//; ba}' \
    tests/e2e/operations/compatible_commands.md | grep '^curl ')
  printf '%s\n' silent show-error 'max-time = 20' 'write-out = "%{http_code}"' \
    "output = \"$work/response\"" >"$work/.curlrc"
  for command in "${commands[@]}"; do
    command=${command//net-123/$network}
    case $command in
      */cluster/nodes*) expected=204 ;;
      *'-X POST'*) expected=201 ;;
      *) expected=200 ;;
    esac
    : >"$work/response"
    status=$(CURL_HOME=$work bash -c "$command") || fail "this command failed: $command"
    [ "$status" = $expected ] ||
      fail "$command returned $status instead of $expected: $(cat "$work/response")"
    [[ $command != *'-X POST'*/networks* ]] || network=$(field id <"$work/response")
  done
  [[ $(api 8082 /allocations) == *'"web-server"'* ]] ||
    fail "node2 lacks the allocation that the guide's commands make"
  say "the guide's ${#commands[@]} curl commands work, with $network for net-123"
}

formed=1
# Two things are not as with Docker: the name server has another address in each network, and Debian's
# podman-compose knows no `aliases`, but options for podman.
podman network create ipamcheck_default >/dev/null
names=$(podman run --rm --network ipamcheck_default $slim cat /etc/resolv.conf |
  awk '$1 == "nameserver" { print $2; exit }')
rm -rf "$work/cluster"
cp -r examples/cluster "$work/cluster"
sed -i "s/127\.0\.0\.11 /$names /" "$work/cluster/nginx.conf"
sed -i '/aliases: \[nodes\]/d' "$work/cluster/docker-compose.yml"
compose_file=$work/cluster/docker-compose.yml
# The guide adds a fourth node, whose name must not lead out of the containers.
options='--network-alias nodes --add-host node4.example.com:127.0.0.1'
{
  compose --podman-run-args="$options" up -d --no-build node1 node2 node3 &&
    compose up -d --no-build nginx
} >"$work/compose.log" 2>&1 ||
  { tail -n 20 "$work/compose.log" >&2; fail "podman-compose up failed"; }
say "started node1, node2, node3 and nginx"
for service in node1 node2 node3 nginx; do
  wait_for "$service is healthy" podman healthcheck run "$(name $service)"
done
say "all four containers pass their health checks"
run_guide_commands  # They also create 10.0.0.0/16.
first=$(allocate 8081)
api 8083 "/addresses/$first" >/dev/null
second=$(allocate 8080)
[ "$first" != "$second" ] || fail "$first was allocated twice"
say "written at node1 ($first) and through nginx ($second), read at node3"
page=$(curl -fsS -m 10 -H 'Accept: text/html' http://localhost:8080/)
[[ $page == *"<title>"* ]] || fail "nginx does not serve the web UI"
url=$(curl -fsS -m 10 -H 'Origin: http://localhost:8080' --json '{}' \
  http://localhost:8080/api/ipam/prefixes/1/available-ips/ | field url)
curl -fsS -m 10 "$url" >/dev/null
say "nginx also serves the web UI and the NetBox API: $url"

leader=$(api 8082 /cluster/status | field leader_id)
other=808$((leader % 3 + 1))
podman kill "$(name "node$leader")" >/dev/null
killed=$SECONDS
third=
until third=$(allocate "$other" 2>/dev/null); do
  [ $((SECONDS - killed)) -lt 60 ] || fail "nothing can be written after node$leader was killed"
  sleep 0.2
done
allocate 8080 >/dev/null
say "killed node$leader, the leader; $third written after $((SECONDS - killed)) s, and through nginx"
podman start "$(name "node$leader")" >/dev/null
wait_for "node$leader is back" podman healthcheck run "$(name "node$leader")"
for address in "$first" "$second" "$third"; do
  api "808$leader" "/addresses/$address" >/dev/null
done
say "node$leader has restarted and has all the data"
for service in nginx node1 node2 node3; do
  podman stop -t 20 "$(name $service)" >/dev/null
  code=$(podman inspect "$(name $service)" --format '{{.State.ExitCode}}')
  [ "$code" = 0 ] || fail "$service exited with code $code when it was stopped"
done
say "all four containers stopped with exit code 0"

# ---- the package ----
image=$(buildah from --pull-never localhost/ipam)
mount=$(buildah mount "$image")
cp "$mount/usr/bin/ipam" "$work/ipam"
buildah umount "$image" >/dev/null
buildah rm "$image" >/dev/null
package=$(scripts/package.sh --binary "$work/ipam" "$work")
podman run --rm --network none -v "$work:/mnt:ro" $slim sh -ec "
  dpkg -i /mnt/$(basename "$package") >/dev/null
  cd /tmp && ipam network add 10.0.0.0/24 >/dev/null && ipam allocate -c 10.0.0.0/24 >/dev/null
  ipam list && dpkg -r ipam >/dev/null && test -e /etc/ipam/ipam.env && dpkg -P ipam >/dev/null &&
  test ! -e /etc/ipam/ipam.env"
say "$(basename "$package"), $(stat -c %s "$package") bytes: installed in a plain Debian, used, removed"
say "done"
