"""What Prometheus and Grafana see: /metrics, and the examples made for them."""
import json
import os
import urllib.parse
from pathlib import Path

from harness import Client, check, check_equal, free_port, test, wait_until
from harness.clusters import Cluster
from harness.metrics import EXAMPLES, named_metrics, promtool, scrape, value
from harness.programs import need
from harness.sample_data import make_networks
from harness.servers import start_server

# Made by Prometheus itself, there only while something is under way, or only with TLS or services.
NOT_ON_EVERY_PAGE = {'ipam_raft_snapshot_sent_bytes', 'ipam_raft_snapshot_bytes',
                     'ipam_tls_certificate_expiry_seconds', 'ipam_service_ok',
                     'ipam_service_last_success_timestamp_seconds'}


@test()
def metrics_count_what_happened_and_the_examples_fit_them(env):
    cluster = Cluster(env).form().start()
    leader, follower = cluster.leader(), cluster.follower()
    [network] = make_networks(leader, ['10.0.0.0/29'])
    taken = {'status="201"': 0, 'status="409"': 0}
    for _ in range(8):  # six of them fit
        with follower.connected() as client:
            answer = client.request('POST', '/allocations', {'network_id': network})
        taken[f'status="{answer.status}"'] += 1
    check_equal(taken, {'status="201"': 6, 'status="409"': 2}, 'answers')

    pages = {node: scrape(node) for node in cluster.nodes}
    for status, count in taken.items():
        line = f'ipam_http_requests_total{{method="POST",route="/api/v1/allocations",{status}}}'
        check_equal(value(pages[follower], line), count, line)
        check_equal(value(pages[leader], line), 0, f'{line} on the leader')
    result = 'ipam_allocations_requested_total{result="%s"}'
    check_equal(value(pages[follower], result % 'ok'), 6, result)
    check_equal(value(pages[follower], result % 'NETWORK_FULL'), 2, result)
    full = f'ipam_network_used_ratio{{network="{network}",cidr="10.0.0.0/29",vrf="default"}}'
    for node, page in pages.items():
        check_equal(value(page, full), 1, full)
        check_equal(value(page, 'ipam_raft_is_leader'), node is leader, 'leads')
        check_equal(value(page, 'ipam_ready'), 1, 'ready')
        check(value(page, 'ipam_raft_log_write_duration_seconds_count') > 0, 'no write was timed')
        check(value(page, 'ipam_file_bytes{file="raft.db"}') > 0, 'raft.db has no size')
    check(value(pages[leader], 'ipam_raft_commit_duration_seconds_count') > 0, 'no commit was timed')
    check(f'ipam_raft_member_lag_entries{{member="{follower.id}"}}' in pages[leader], 'no lag')
    check('# TYPE ipam_raft_term gauge' in scrape(follower, '/metrics'), '/metrics is another page')

    served = named_metrics(''.join(pages.values()))
    for name in sorted(os.listdir(EXAMPLES)):
        if name.startswith('README'):
            continue
        with open(os.path.join(EXAMPLES, name), encoding='utf-8') as file:
            unknown = named_metrics(file.read()) - served - NOT_ON_EVERY_PAGE - {'ipam_token'}
        check(not unknown, f'examples/monitoring/{name} names metrics that no node has: {unknown}')
    with open(os.path.join(EXAMPLES, 'grafana-dashboard.json'), encoding='utf-8') as file:
        panels = json.load(file)['panels']
    check_equal(len({panel['id'] for panel in panels}), len(panels), 'panels with an id of their own')


@test()
def promtool_accepts_the_metrics_and_the_examples(env):
    cluster = Cluster(env).form().start()
    network, = make_networks(cluster.leader(), ['10.0.0.0/24'])
    for node in cluster.nodes:
        node.post('/allocations', {'network_id': network})
        node.get('/networks/net-99', expect=404)
        promtool('check', 'metrics', stdin=scrape(node))
    promtool('check', 'config', 'prometheus.yml')
    promtool('test', 'rules', 'ipam-alerts-test.yml')


def add_links_and_subnets(env, client):
    """Adds 300 full links and six /24 networks, of which three run out."""
    operations = []

    def add(cidr, count, **fields):
        operations.append({'op': 'network.create', 'cidr': cidr, **fields})
        operations.extend([{'op': 'allocation.create', 'network_id': cidr}] * count)
    add('10.60.0.0/24', 0, status='container')
    for link in range(300):
        add(f'10.60.{link // 64}.{link % 64 * 4}/30', 2)
    add('10.1.0.0/24', 245)
    add('10.2.0.0/24', 30, threshold_percent=10)
    add('10.3.0.0/24', 254, metadata={'capacity.warn': 'no'})
    add('10.4.0.0/24', 1)
    add('10.5.0.0/24', 1)
    client.post('/transactions', {'operations': operations}, 200)
    env.ipam('reservation', 'add', '10.4.0.0/24', '10.4.0.20', '10.4.0.254', '-t', 'dhcp')
    env.ipam('reservation', 'add', '10.5.0.0/24', '10.5.0.20', '10.5.0.29', '-t', 'dhcp')
    client.post('/observations', {'hosts': [{'ip': f'10.5.0.{host}', 'evidence': 'lease'}
                                            for host in range(20, 30)]}, 200)


@test()
def prometheus_alerts_only_for_subnets_that_run_out(env):
    _, client = start_server(env)
    add_links_and_subnets(env, client)
    Path(env.path('prometheus.yml')).write_text(json.dumps({
        'global': {'scrape_interval': '2s', 'evaluation_interval': '1s'},
        'rule_files': [os.path.join(EXAMPLES, 'ipam-alerts.yml')],
        'scrape_configs': [{'job_name': 'ipam',
                            'static_configs': [{'targets': [f'127.0.0.1:{client.port}']}]}]}))
    prometheus = Client(free_port())
    env.start('prometheus', [need('prometheus'), '--config.file=prometheus.yml',
                             f'--web.listen-address=127.0.0.1:{prometheus.port}'])

    def query(expression):
        response = prometheus.request('GET', '/query?query=' + urllib.parse.quote(expression))
        return response.json()['data']['result'] if response.status == 200 else []

    def supplies(series):
        return {(one['metric']['cidr'], one['metric']['supply']) for one in series}
    # A pending alert counts, because the tests for promtool cover its delay.
    alerts = wait_until('the rule has a result',
                        lambda: query('ALERTS{alertname="IpamNetworkNearlyFull"}'), 60)
    running_out = {('10.1.0.0/24', 'static'), ('10.2.0.0/24', 'static'), ('10.5.0.0/24', 'dhcp')}
    check_equal(supplies(alerts), running_out, 'alerts')
    panels = {panel['title']: panel['targets'][0]['expr'] for panel in
              json.loads(Path(EXAMPLES, 'grafana-dashboard.json').read_text())['panels']}
    check_equal(supplies(query(panels['Fullest networks'])),
                running_out | {('10.4.0.0/24', 'static'), ('10.5.0.0/24', 'static')}, 'the panel')
    check_equal(query(panels['Networks that are running out'])[0]['value'][1], '3', 'the total')


@test()
def liveness_needs_no_leader(env):
    """A node without a quorum is alive and not ready, and its metrics say so."""
    cluster = Cluster(env).form()
    node = cluster.nodes[0]
    node.start()
    client = node.client()

    def alive():
        try:
            return client.request('GET', '/health/live').status == 200
        except OSError:
            return False
    wait_until('the node lives', alive)
    check_equal(client.request('GET', '/health/ready').status, 503, '/health/ready')
    check_equal(client.request('GET', '/health').status, 503, '/health')
    page = scrape(node)
    check_equal(value(page, 'ipam_ready'), 0, 'ready')
    check_equal(value(page, 'ipam_raft_has_leader'), 0, 'has a leader')
    client.close()
