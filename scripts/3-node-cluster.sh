#!/usr/bin/env bash
# A three-node ipam cluster on this machine: sets up, builds, forms it, starts it, says how to use it.
set -euo pipefail
cd "$(dirname "$0")/.."
# Suggested commands must work in the caller's directory.
root=.
[ "$OLDPWD" -ef . ] || root=$(printf %q "$PWD")
self=$root/scripts/3-node-cluster.sh

http_port=${IPAM_CLUSTER_HTTP_PORT:-8081}
raft_port=${IPAM_CLUSTER_RAFT_PORT:-5001}
data=${IPAM_CLUSTER_DATA:-cluster-data}
host=${IPAM_HOST:-127.0.0.1}
start_seconds_max=30
stop_seconds_max=10
nodes=(1 2 3)

usage() {
  cat <<TEXT
Usage: scripts/3-node-cluster.sh [COMMAND]

Runs a three-node ipam cluster on this machine.

  (none)      build ipam and run the three nodes in the foreground; Ctrl-C stops them
  --detach    build ipam and start the three nodes in the background
  status      show which nodes are running and which one is the leader
  failover    kill the leader during allocations, restart it, and check that nothing is lost
  stop        stop the nodes that this script started, and keep their data
  clean       stop the nodes and delete $data/
  --help      show this help

HTTP ports:     $http_port to $((http_port + 2))
Raft ports:     $raft_port to $((raft_port + 2))
Data and logs:  $data/

Environment variables:
  IPAM_CLUSTER_HTTP_PORT   first of the three HTTP ports (default 8081)
  IPAM_CLUSTER_RAFT_PORT   first of the three Raft ports (default 5001)
  IPAM_CLUSTER_DATA        directory for data and logs (default cluster-data)
  IPAM_HOST                address that the HTTP servers listen on (default 127.0.0.1)
TEXT
}

say() { echo "$*"; }
die() { echo "3-node-cluster: $*" >&2; exit 1; }

http_port_of() { echo $((http_port + $1 - 1)); }
raft_port_of() { echo $((raft_port + $1 - 1)); }
log_of() { echo "$data/node$1.log"; }
pid_file_of() { echo "$data/node$1.pid"; }

# ---- our own processes ----
# A pid alone may by now be someone else's; with its start time and its executable it is ours.
start_time_of() {
  # Field 22 of stat; the name in parentheses before it may hold spaces.
  sed 's/^.*) //' "/proc/$1/stat" 2>/dev/null | cut -d' ' -f20
}
exe_of() { readlink "/proc/$1/exe" 2>/dev/null | sed 's/ (deleted)$//'; }

# Prints the pid of node $1 if the process that we started still runs.
running_pid() {
  local pid started exe
  read -r pid started exe 2>/dev/null <"$(pid_file_of "$1")" || return 1
  [ -n "$pid" ] && [ "$(start_time_of "$pid")" = "$started" ] && [ "$(exe_of "$pid")" = "$exe" ] ||
    return 1
  echo "$pid"
}

# A redirection to /dev/null would also hide the output of a trap that runs meanwhile.
is_running() { [ -n "$(running_pid "$1")" ]; }

# Prints "name (pid N)" of whoever listens on TCP port $1; fails if nobody does.
port_holder() {
  local inode hex link pid
  hex=$(printf '%04X' "$1")
  inode=$(cat /proc/net/tcp /proc/net/tcp6 2>/dev/null |
    awk -v port=":$hex" '$4 == "0A" && substr($2, length($2) - 4) == port { print $10; exit }')
  [ -n "$inode" ] || return 1
  link=$(find /proc/[0-9]*/fd -maxdepth 1 -lname "socket:\\[$inode\\]" -print -quit 2>/dev/null || true)
  if [ -n "$link" ]; then
    pid=${link#/proc/}
    pid=${pid%%/*}
    echo "$(cat "/proc/$pid/comm" 2>/dev/null || echo process) (pid $pid)"
    return
  fi
  echo "another process"
}

# Fails with one line if a port of a node that does not run is held by someone.
refuse_taken_ports() {
  local node port holder
  for node in "${nodes[@]}"; do
    is_running "$node" && continue
    for port in "$(http_port_of "$node")" "$(raft_port_of "$node")"; do
      if holder=$(port_holder "$port"); then
        die "port $port is in use by $holder; $1"
      fi
    done
  done
}

# ---- health ----
probe=$host
[ "$probe" != 0.0.0.0 ] || probe=127.0.0.1
url_of() { echo "http://$probe:$(http_port_of "$1")"; }
get() { curl -sf --max-time 2 "$(url_of "$1")/api/v1/$2"; }
healthy() { get "$1" health >/dev/null; }
leader_seen_by() { get "$1" cluster/status 2>/dev/null | sed -n 's/.*"leader_id": *\([0-9]*\).*/\1/p'; }

# All three are healthy and name the same leader.
formed() {
  local node leader='' seen
  for node in "${nodes[@]}"; do
    healthy "$node" || return 1
    seen=$(leader_seen_by "$node")
    [ -n "$seen" ] && [ "$seen" != 0 ] && [ "${leader:-$seen}" = "$seen" ] || return 1
    leader=$seen
  done
  echo "$leader"
}

# ---- start ----
members() {
  local node list=''
  for node in "${nodes[@]}"; do list+="${list:+,}$node:localhost:$(raft_port_of "$node")"; done
  echo "$list"
}

form_node() {
  local node=$1 command=(join)
  if [ -e "$data/node$node/cluster.json" ]; then
    grep -q "\"raft_addr\": *\"localhost:$(raft_port_of "$node")\"" "$data/node$node/cluster.json" ||
      die "$data/node$node was created with a different Raft port." \
        "Set IPAM_CLUSTER_RAFT_PORT as before, or delete the data with:" \
        "$self clean"
    return
  fi
  # Node 1 makes the secret that they prove to each other, the others get copies.
  [ ! -e "$data/node1/cluster.secret" ] || command+=(--secret-file "$data/node1/cluster.secret")
  [ "$node" != 1 ] || command=(init)
  ./ipam cluster "${command[@]}" --node-id "$node" --cluster-id 100 \
    --raft-addr "localhost:$(raft_port_of "$node")" --data-dir "$data/node$node" \
    --initial-members "$(members)" >>"$(log_of "$node")" 2>&1 ||
    node_failed "$node" "could not be initialized"
}

# Data of an earlier version has no secret.
peer_auth() {
  local node
  for node in "${nodes[@]}"; do [ -e "$data/node$node/cluster.secret" ] || { echo off; return; }; done
  echo required
}

start_node() {
  local node=$1 pid exe
  # A session of its own: neither Ctrl-C nor the end of the terminal reaches it but through us.
  setsid ./ipam server --cluster --config "$data/node$node/cluster.json" --host "$host" \
    --port "$(http_port_of "$node")" --peer-auth "$(peer_auth)" >>"$(log_of "$node")" 2>&1 </dev/null &
  pid=$!
  disown
  exe=$(readlink -f ./ipam)
  echo "$pid $(start_time_of "$pid") $exe" >"$(pid_file_of "$node")"
  # Until then it is still bash or setsid, and running_pid would not know it.
  while [ "$(exe_of "$pid")" != "$exe" ] && kill -0 "$pid" 2>/dev/null; do sleep 0.01; done
}

node_failed() {
  local node=$1 what=$2
  {
    echo "3-node-cluster: node $node $what. Its log is $(log_of "$node"), which ends with:"
    tail -n 15 "$(log_of "$node")" | sed 's/^/  /'
  } >&2
  stop_nodes "${started[@]}"
  exit 1
}

# Sets $leader.
wait_until_formed() {
  local deadline=$((SECONDS + start_seconds_max)) node
  while ! leader=$(formed); do
    for node in "${started[@]}"; do
      is_running "$node" || node_failed "$node" "exited unexpectedly"
    done
    if [ $SECONDS -ge $deadline ]; then
      for node in "${nodes[@]}"; do
        healthy "$node" || node_failed "$node" "was not healthy within $start_seconds_max seconds"
      done
      node_failed 1 "did not agree with the others on a leader within $start_seconds_max seconds"
    fi
    sleep 0.1
  done
}

# The README tells the reader to watch a failover on node 3, so the first one must not kill it.
# A failed transfer leaves a working cluster and is therefore no error.
make_node_1_leader() {
  [ "$leader" != 1 ] || return 0
  XDG_CONFIG_HOME=/dev/null ./ipam cluster transfer-leader --node-id 1 --server "$(url_of 1)" \
    >>"$(log_of 1)" 2>&1 </dev/null || true
  wait_until_formed
}

print_use() {
  local first=$http_port shown=$probe
  [ "$probe" != 127.0.0.1 ] || shown=localhost
  cat <<TEXT

Every node serves the web UI:
  http://$shown:$first/
  http://$shown:$((first + 1))/
  http://$shown:$((first + 2))/

To use the command line, first select the cluster in your terminal:
  export IPAM_SERVER=http://$shown:$((first + 2))
  $root/ipam cluster status
  $root/ipam network add 10.0.0.0/16 --gateway first
  $root/ipam allocate 10.0.0.0/16 --hostname web-server

Every node also serves the API:
  curl http://$shown:$first/api/v1/allocations

Logs: $data/node1.log, node2.log, node3.log
To see it survive the loss of its leader: $self failover
TEXT
}

start() {
  local detach=$1 node leader
  started=()
  for node in "${nodes[@]}"; do is_running "$node" || started+=("$node"); done
  if [ ${#started[@]} -eq 0 ]; then
    say "The cluster is already running on HTTP ports $http_port to $((http_port + 2))." \
      "Stop it with: $self stop"
    return
  fi
  refuse_taken_ports "nothing was started"
  scripts/setup.sh build
  say "Building ipam (the first build takes several minutes) …"
  scripts/build.sh
  refuse_taken_ports "nothing was started"

  mkdir -p "$data"
  [ "$detach" = 1 ] || trap 'echo; stop_nodes "${started[@]}"; exit 0' INT TERM HUP
  for node in "${started[@]}"; do form_node "$node"; done
  for node in "${started[@]}"; do start_node "$node"; done
  wait_until_formed
  make_node_1_leader
  say "Nodes 1, 2 and 3 are healthy. Node $leader is the leader."
  print_use
  if [ "$detach" = 1 ]; then
    say "To stop the cluster: $self stop"
    say "To stop it and delete its data: $self clean"
    return
  fi
  say "Ctrl-C stops the nodes. To delete their data: $self clean"
  stay "${started[@]}"
}

# Waits until all of these nodes have exited, and reports each exit and restart.
stay() {
  local alive=" $* " still node
  while [ "$alive" != ' ' ]; do
    sleep 1
    still=' '
    for node in "$@"; do
      if is_running "$node"; then
        still+="$node "
        [[ $alive = *" $node "* ]] || say "Node $node is running again."
      elif [[ $alive = *" $node "* ]]; then
        say "Node $node has exited; see $(log_of "$node"). The other nodes are not stopped."
      fi
    done
    alive=$still
  done
}

# ---- failover ----
failover_cidr=10.0.0.0/20

# Prints the value of option $2 in the command line of process $1.
option_of() { tr '\0' '\n' <"/proc/$1/cmdline" | sed -n "/^$2\$/{n;p}"; }

# Restarts the former leader if it was killed, unless the whole cluster has been stopped since.
restart_victim() {
  [ -e "$record" ] && [ -e "$(pid_file_of "$victim")" ] && [ "$is_restarted" = 0 ] || return 0
  is_restarted=1
  # After an interruption, the process may not have ended or released its ports yet.
  local pid deadline=$((SECONDS + stop_seconds_max))
  if pid=$(running_pid "$victim"); then kill -KILL "$pid" 2>/dev/null || true; fi
  while port_holder "$(http_port_of "$victim")" >/dev/null && [ $SECONDS -lt $deadline ]; do
    sleep 0.05
  done
  start_node "$victim" 9<&-
}

end_failover() {
  local code=$? server
  local -x XDG_CONFIG_HOME=/dev/null # This hides what `ipam login` has saved.
  trap '' INT TERM HUP PIPE
  restart_victim
  rm -f "$record"
  server=$(url_of "$survivor")
  # An early interruption leaves less to remove, so only the result is checked.
  {
    ./ipam network release "$failover_cidr" --vrf "$vrf" --yes --server "$server" || true
    ./ipam network delete "$failover_cidr" --vrf "$vrf" --server "$server" || true
    ./ipam vrf delete "$vrf" --server "$server" || true
  } >/dev/null 2>&1 </dev/null
  local vrfs
  if ! vrfs=$(get "$survivor" vrfs) || [[ $vrfs = *"\"$vrf\""* ]]; then
    die "the VRF $vrf could not be removed. Delete it when the cluster is healthy."
  fi
  exit "$code"
}

failover() {
  local node pid after leader
  for node in "${nodes[@]}"; do
    pid=$(running_pid "$node") ||
      die "failover needs three nodes that this script started, but node $node is not running." \
        "Start it with: $self --detach"
    [ "$(option_of "$pid" --port)" = "$(http_port_of "$node")" ] ||
      die "node $node was started on another port. Set IPAM_CLUSTER_HTTP_PORT as before."
  done
  exec 9<"$data"
  flock --nonblock 9 || die "another failover is running. Wait until it has finished."
  victim=$(formed) ||
    die "failover needs three healthy nodes, so nothing was killed." \
      "Check them with: $self status"
  pid=$(running_pid "$victim")
  host=$(option_of "$pid" --host)
  survivor=$((victim % 3 + 1)) vrf=failover-$(date +%s)-$$ is_restarted=0
  record=$data/$vrf.json
  started=() # A failed check must not stop any node.
  trap end_failover EXIT
  trap 'exit 130' INT TERM HUP PIPE

  say "Allocating addresses in a temporary VRF, and killing node $victim halfway ..."
  scripts/failover.py allocate "$record" "$vrf" "$failover_cidr" "$pid" \
    "$(url_of 1)" "$(url_of 2)" "$(url_of 3)"
  after=$(leader_seen_by "$survivor")
  say "Restarting node $victim, and reading all addresses back from it ..."
  trap '' INT TERM HUP # An interruption here could leave a node without its pid file.
  restart_victim
  trap 'exit 130' INT TERM HUP
  wait_until_formed
  say
  say "Leader before:        node $victim"
  say "Leader after:         node $after"
  scripts/failover.py verify "$record" "$vrf" "$(url_of "$victim")"
}

# ---- stop, status, clean ----
stop_nodes() {
  local node pid deadline left=() still
  for node in "$@"; do
    if pid=$(running_pid "$node"); then
      kill -TERM "$pid" 2>/dev/null || true
      left+=("$node")
    fi
  done
  deadline=$((SECONDS + stop_seconds_max))
  while [ ${#left[@]} -gt 0 ]; do
    still=()
    for node in "${left[@]}"; do
      if pid=$(running_pid "$node"); then
        still+=("$node")
        [ $SECONDS -lt $deadline ] || kill -KILL "$pid" 2>/dev/null || true
      else
        say "Node $node has stopped."
      fi
    done
    left=("${still[@]}")
    [ ${#left[@]} -eq 0 ] || sleep 0.1
  done
  for node in "$@"; do rm -f "$(pid_file_of "$node")"; done
}

stop() {
  local node any=0
  for node in "${nodes[@]}"; do is_running "$node" && any=1; done
  stop_nodes "${nodes[@]}"
  [ $any = 1 ] || say "Not running."
}

status() {
  local node pid health all=0
  for node in "${nodes[@]}"; do
    if ! pid=$(running_pid "$node"); then
      say "node $node: not running"
      all=1
      continue
    fi
    health="not healthy, see $(log_of "$node")"
    if healthy "$node"; then
      health="healthy, $(get "$node" cluster/status | sed -n 's/.*"role": *"\([a-z]*\)","raft_state".*/\1/p')"
      health=${health%, }
    else
      all=1
    fi
    say "node $node: running (pid $pid), http://${probe/#127.0.0.1/localhost}:$(http_port_of "$node"), $health"
  done
  return $all
}

clean() {
  local node
  refuse_taken_ports "this script did not start that process, so nothing was deleted"
  stop
  for node in "${nodes[@]}"; do
    rm -rf "$data/node$node" "$(log_of "$node")" "$(pid_file_of "$node")"
  done
  [ ! -d "$data" ] || rmdir "$data" 2>/dev/null ||
    say "$data/ was kept because it contains other files."
  say "Deleted the data of the cluster."
}

case ${1:-} in
  '') start 0 ;;
  --detach | -d) start 1 ;;
  stop) stop ;;
  status) status ;;
  failover) failover ;;
  clean) clean ;;
  -h | --help) usage ;;
  *) echo "3-node-cluster: unknown command '$1'; see $self --help" >&2; exit 2 ;;
esac
