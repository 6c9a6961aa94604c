"""Tests that the synchronizers read only what concerns them."""
import re

from harness import check_equal, test, wait_until
from harness.dhcp_lab import add_host, start_plan
from harness.dns_servers import FORWARD, REVERSE, Bind, Sync
from harness.rewriting_proxy import start_proxy
from network_services.dns_plan import Plan


def reads_of(client, route):
    pattern = rf'ipam_http_requests_total{{method="GET",route="[^"]*{re.escape(route)}".* (\d+)'
    return sum(map(int, re.findall(pattern, client.get('/metrics').body.decode())))


@test()
def dhcp_sync_exports_only_after_changes_of_its_networks(env):
    _, client = start_plan(env)
    add_host(client, 11)
    sync = ['dhcp', 'sync', 'dnsmasq', '--file', env.path('hosts'), '--reload', 'true']
    env.ipam(*sync, '--once')
    env.start('sync', ['./ipam', *sync])
    wait_until('the changes are followed', lambda: reads_of(client, '/watch') == 1)

    def change(awaited, method, path, body=None):
        before = reads_of(client, awaited)
        response = client.request(method, path, body)
        check_equal(response.status // 100, 2, f'the status of {method} {path}')
        wait_until(f'{method} {path} causes a read', lambda: reads_of(client, awaited) > before)
        return body and '/networks/' + response.json()['id']

    other = change('/networks/{id}', 'POST', '/networks', {'cidr': '10.78.0.0/24'})
    client.post('/allocations', {'cidr': '10.78.0.0/24'})
    for text in 'first', 'second':
        change('/networks/{id}', 'PATCH', other, {'description': text})
    check_equal(reads_of(client, '/export'), 2, 'exports after changes of another network')

    parent = change('/export', 'POST', '/networks', {'cidr': '10.77.0.0/16'})
    change('/export', 'DELETE', parent)
    change('/export', 'POST', '/networks', {'cidr': '10.77.0.192/28'})
    change('/export', 'POST', '/allocations', {'cidr': '10.77.0.192/28'})
    change('/export', 'PATCH', other, {'tags': ['dhcp']})
    change('/export', 'PATCH', other, {'tags': []})


@test()
def dns_pass_reads_the_past_and_other_networks_only_if_needed(env):
    dns = Bind(env).start()
    plan = Plan(env, '10.8.0.0/24', '10.8.1.0/24', '172.20.0.0/24', '172.20.1.0/24')
    plan.name({'10.8.0.1': 'first', '10.8.1.1': 'closed', '172.20.0.1': 'elsewhere'})
    names = []

    def note(body):
        if isinstance(body, list):
            names.extend(one.get('hostname') for one in body)
        return body

    def counts():
        names.clear()
        report = sync.once('--domain', FORWARD)
        return len(report['add']), len(report['delete']), names.count('elsewhere')

    sync = Sync(dns, start_proxy(env, plan.port, note))
    counts()
    plan.name({'10.8.0.2': 'new'})
    check_equal(counts(), (2, 0, 1), 'additions, deletions and full reads for a new host')
    dns.zones = [REVERSE]
    plan.name({'10.8.0.2': 'renamed'})
    plan.release('10.8.1.1')
    plan.run('network', 'delete', '10.8.1.0/24')
    check_equal(counts(), (1, 2, 0), 'additions, deletions and full reads for a reverse zone')
