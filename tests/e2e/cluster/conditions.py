"""Tests that /health, the log and the metrics report the same problem of a node, and that they name
its real cause."""
import contextlib
import json
import os
import re
import shutil
import signal
import time

from cluster.health_checks import conditions, expect_condition, expect_no_condition, health
from cluster.peer_security import make_ca, make_certificate, peer_tls
from harness import ROOT, Skip, check, check_equal, test, wait_until
from harness.clusters import Cluster
from harness.disks import preload_io_error
from harness.metrics import EXAMPLES, promtool, scrape, value
from harness.sample_data import make_networks


def document(name):
    with open(os.path.join(ROOT, 'docs', name), encoding='utf-8') as file:
        return file.read()


@test()
def every_condition_has_an_alert_and_a_guide_entry(env):
    names = list(conditions(Cluster(env, 1).form().start().nodes[0]))
    check('no_leader' in names, f'the metrics page lists {names}')
    row = r'^\| `(\w+)` \| (?:503|Warning) \| `(Ipam\w+)` \|$'
    alerts = dict(re.findall(row, document('reference/alerts.md'), re.M))
    check_equal(sorted(alerts), sorted(names), 'the conditions in docs/reference/alerts.md')
    for name in names:
        check(f'`[{name}]`' in document('run/troubleshooting.md'),
              f'docs/run/troubleshooting.md has no remedy for {name}')
    rules = os.path.abspath(os.path.join(EXAMPLES, 'ipam-alerts.yml'))
    with open(rules, encoding='utf-8') as file:
        text = file.read()
    selected = '|'.join(re.findall(r'condition=~?"([\w|]+)"', text)).split('|')
    check_equal(sorted(selected), sorted(names), 'the conditions in the alert rules')
    for alert in re.findall(r'- alert: (\w+)', text):
        check(f'### `{alert}`' in document('reference/alerts.md'), f'the manual lacks {alert}')

    # Build one time series for each condition, with a separate `instance` label. Each series must
    # fire the alert that the guide names for the condition.
    series = [{'series': f'ipam_condition{{instance="{name}",condition="{name}"}}',
               'values': '1x40'} for name in names]
    firing = [{'labels': f'{{alertname="{alert}",instance="{name}"}}', 'value': 1}
              for name, alert in alerts.items()]
    query = {'expr': 'count by (alertname, instance) (ALERTS{alertstate="firing"})',
             'eval_time': '35m', 'exp_samples': firing}
    with open(env.path('conditions.yml'), 'w', encoding='utf-8') as file:
        json.dump({'rule_files': [rules], 'tests': [
            {'interval': '1m', 'input_series': series, 'promql_expr_test': [query]}]}, file)
    promtool('test', 'rules', env.path('conditions.yml'))


@test()
def hung_databases_are_named_and_take_their_nodes_out(env):
    """Of five nodes, one follower has a hung raft.db and another one a hung state.db."""
    cluster = Cluster(env, 5)
    order = preload_io_error(env, cluster)
    leader = cluster.form().start().leader()
    first, second = [node for node in cluster.nodes if node is not leader][:2]
    order(first, 'hang raft.db-wal')
    order(second, 'hang state.db-wal')
    make_networks(leader, ['10.0.0.0/24'])
    expect_condition(first, 'raft_log_stalled', 503, 'a write to raft.db has waited')
    expect_condition(second, 'state_stalled', 503, 'state.db has finished no work')
    check('[state_slow]' in second.process.log(), 'no warning came before the 503')
    leader.get('/health')
    os.remove(second.trigger)
    expect_no_condition(second)

    first.process.popen.send_signal(signal.SIGTERM)
    wait_until('the node explains why it does not exit',
               lambda: 'cannot exit until the disk responds' in first.process.log())
    check('server: stopped' not in first.process.log(), 'it claims to have stopped')
    os.remove(first.trigger)
    check_equal(first.process.wait(), 0, 'exit code')


@test()
def slow_disks_everywhere_leave_a_node_in_service(env):
    cluster = Cluster(env)
    order = preload_io_error(env, cluster)
    leader = cluster.form().start().leader()
    network, = make_networks(leader, ['10.0.0.0/24'])
    for node in cluster.nodes:
        order(node, 'slow -wal')
    deadline = time.monotonic() + 60
    while not all('[raft_log_slow]' in node.process.log() for node in cluster.nodes):
        check(time.monotonic() < deadline, 'not every node warns of its slow disk')
        with leader.connected() as client:
            client.request('POST', '/allocations', {'network_id': network})
        responses = [health(node) for node in cluster.nodes]
        check(any(response.status == 200 for response in responses), f'all are out: {responses}')


def start_with_peer_tls(env):
    if not shutil.which('openssl'):
        raise Skip('openssl is not installed')
    make_ca(env, 'ca')
    make_certificate(env, 'ca', 'node')
    cluster = Cluster(env, 2).form()
    for node in cluster.nodes:
        node.variables = {**env.variables, **peer_tls(env, 'node')}
    return cluster.start()


def reload(node):
    """Sends SIGHUP, and waits until the node has accepted or refused its peer certificate."""
    def outcomes():
        return len(re.findall('peer TLS uses|SIGHUP: reload failed', node.process.log()))
    before = outcomes()
    node.process.popen.send_signal(signal.SIGHUP)
    wait_until('the node has reloaded', lambda: outcomes() > before)


@test()
def expiry_of_the_ca_is_reported(env):
    def reissue_ca(days):
        env.run(['openssl', 'x509', '-in', 'ca.pem', '-signkey', 'ca.key', '-days', str(days),
                 '-out', 'short.pem'])
        os.rename(env.path('short.pem'), env.path('ca.pem'))
    node = start_with_peer_tls(env).nodes[0]
    expect_no_condition(node)
    reissue_ca(2)  # The node notices this without a signal.
    expect_condition(node, 'certificate_expiring', 200,
                     f"'CN = ca' in {env.path('ca.pem')} expires")
    left = value(scrape(node), 'ipam_tls_ca_expiry_seconds{port="raft"}') - time.time()
    check(86400 < left <= 2 * 86400, f'the metric leaves the CA {left} seconds')

    reissue_ca(0)
    node.process.stop()
    node.start()
    expect_condition(node, 'certificate_refused', 503, 'ca.pem expired at')


@test()
def sighup_refuses_a_certificate_that_peers_would_refuse(env):
    def sign(ca, days, *extensions):
        with open(env.path('node.ext'), 'w', encoding='ascii') as file:
            file.write('\n'.join(extensions) + '\n')
        env.run(['openssl', 'x509', '-req', '-in', 'node.csr', '-CA', f'{ca}.pem', '-CAkey',
                 f'{ca}.key', '-days', str(days), '-extfile', 'node.ext', '-out', 'node.pem'])
    cluster = start_with_peer_tls(env)
    node, other = cluster.nodes
    make_ca(env, 'other')
    for file in 'node.pem', 'node.key':
        shutil.copy(env.path(file), env.path(file.replace('node', 'good')))
    here = 'subjectAltName=DNS:localhost'
    for words, *certificate in (('unable to get local issuer', 'other', 20, here),
                                ('hostname mismatch', 'ca', 20, 'subjectAltName=DNS:elsewhere'),
                                ('purpose', 'ca', 20, here, 'extendedKeyUsage=serverAuth'),
                                ('node.pem expired at', 'ca', 0, here)):
        sign(*certificate)
        reload(node)
        expect_condition(node, 'certificate_not_reloaded', 200, words)

    # The old certificate is still in use, so a restarted peer can connect.
    other.process.stop()
    other.variables = {**env.variables, **peer_tls(env, 'good')}
    other.start()
    cluster.wait_healthy()
    sign('ca', 20, here)
    reload(node)
    expect_no_condition(node)


@test()
def different_settings_are_reported_until_they_match(env):
    cluster = Cluster(env, 2).form()
    first, second = cluster.nodes
    first.variables = {**env.variables, 'IPAM_HISTORY_RETENTION': '1'}
    cluster.start()
    expect_condition(first, 'settings_differ', 200, '--history-retention is 400 there and 1 here')
    expect_condition(second, 'settings_differ', 200, '--history-retention is 1 there and 400 here')
    first.process.stop()
    first.variables = env.variables
    first.start()
    for node in cluster.nodes:
        expect_no_condition(node)


@test()
def idle_clients_leave_descriptors_for_the_other_nodes(env):
    cluster = Cluster(env, 2).form()
    limited, other = cluster.nodes
    limited.process = env.start('limited', [
        'prlimit', '--nofile=400:400', './ipam', 'server', '--cluster', '--config', limited.config,
        '--host', limited.host, '--port', str(limited.http_port)])
    other.start()
    cluster.wait_healthy()
    check('accepts at most 144' in limited.process.log(), 'the lower limit is not logged')
    with contextlib.ExitStack() as idle:
        for _ in range(420):
            idle.enter_context(contextlib.closing(limited.client())).get('/health/live')
        other.process.stop()
        other.start().wait_healthy()
        check_equal(value(scrape(limited), 'ipam_http_connections'), 144, 'open connections')
    check('Too many open files' not in limited.process.log(), 'the node ran out of descriptors')
