"""Tests writes that do not fit in one log entry, or that take long to replicate."""
import subprocess

import harness
from harness import check, check_equal, test, wait_until
from harness.clusters import Cluster
from harness.programs import need, need_root


@test(120)
def oversized_import_is_refused_and_writes_continue(env):
    """The long column names are stored with every row, so the log entry is far larger than the
    file."""
    headings = [f'Checklist {n}: signed off by the owner of the service' for n in range(30)]
    lines = [','.join(['ip', *headings])]
    lines += [f'10.0.{row // 256}.{row % 256}' + ',pending' * 30 for row in range(1, 10001)]
    cluster = Cluster(env).form().start()
    cluster.wait_healthy()
    leader = cluster.leader()
    leader.post('/networks', {'cidr': '10.0.0.0/16'})
    response = leader.client(seconds_max=60).request(
        'POST', '/import?format=csv', '\n'.join(lines).encode(), {'Content-Type': 'text/csv'})
    check_equal((response.status, response.reason()), (413, 'BODY_TOO_LARGE'), 'the import')
    for node in cluster.nodes:
        node.post('/networks', {'cidr': f'10.{node.id}.0.0/24'})


def throttle(port):
    """Limits the traffic to this port to 40 kB/s."""
    for command in ('ip link set lo mtu 1500 gso_max_size 1500',
                    'tc qdisc add dev lo root handle 1: htb',
                    'tc class add dev lo parent 1: classid 1:1 htb rate 320kbit',
                    f'tc filter add dev lo parent 1: u32 match ip dport {port} 0xffff flowid 1:1'):
        subprocess.run(command.split(), check=True)


def throttled_bytes():
    statistics = subprocess.check_output(['tc', '-s', 'class', 'show', 'dev', 'lo'], text=True)
    return int(statistics.split('Sent ')[1].split()[0])


@test(180)
def retried_import_crosses_a_slow_link_once(env):
    need_root()
    need('tc')
    rows = [f'10.{row // 256}.{row % 256}.0/24,' + 'x' * 900 for row in range(1000)]
    body = '\n'.join(['cidr,description', *rows]).encode()
    # The import can stall a sanitized leader for over a second, and the distant node must not lead.
    env.variables['IPAM_ELECTION_TIMEOUT_MS'] = str(1000 * harness.slower)
    cluster = Cluster(env).form().start()
    cluster.wait_healthy()
    distant = cluster.follower()
    throttle(distant.raft_port)
    headers = {'Content-Type': 'text/csv', 'Idempotency-Key': 'import'}
    for node in [node for node in cluster.nodes if node is not distant] * 2:
        response = node.client(seconds_max=60).request('POST', '/import?format=csv', body, headers)
        check_equal((response.status, response.json().get('created')), (200, 1000), 'the import')
    leader = cluster.leader()
    wait_until('the distant node has caught up',
               lambda: distant.status()['digest'] == leader.status()['digest'], 90)
    sent = throttled_bytes()
    check(len(body) < sent < 2 * len(body), f'{sent} bytes were sent for {len(body)}')
