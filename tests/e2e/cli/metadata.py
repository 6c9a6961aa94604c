"""Tests the warnings about metadata that cannot be used or removed."""
import json

from cli.steps import MAC, reports, start_with
from harness import check, check_equal, test
from harness.commands import ipam_line
from harness.files import write
from harness.servers import start_server


@test()
def documented_metadata_is_checked_when_it_is_written(env):
    start_with(env, 'network add 10.1.0.0/24 -t dhcp', 'allocate net-1 -H web')
    for last, quote in (('10.0.1.53', ''), ('10.0.2.53', '"')):
        pair = f'{quote}dhcp.dns=10.0.0.53,{last}{quote}'
        reports(env, f"network edit net-1 --metadata '{pair},rack=7'", '')
        exported = ipam_line(env, 'export --format kea').stdout
        check(f'10.0.0.53, {last}' in exported, exported)
    reports(env, 'allocate net-1 --metadata dns.aliases=www,*.example.com,dns.sync=keep', '')
    for line, pair in (('network add 10.2.0.0/24', 'dhcp.lease=1h'),
                       ('network edit net-1 --dry-run', 'dhcp.dsn=10.0.0.53'),
                       ('network edit 10.1.0.0/24', 'dns.domain=a..b'),
                       ('network edit --where tag=dhcp --yes', 'dhcp.ntp=time.example'),
                       ('network carve net-1 -p 28', 'vlan=5000'),
                       ('allocate net-1', 'dns.sync=of'), ('allocate net-1', 'mac=none'),
                       (f'allocate net-1 --mac {MAC}', 'dns.shared=keep'),
                       ('allocation edit alloc-1', 'dns.aliases=a;b'),
                       ('allocation edit alloc-1', 'dhcp.dns=10.0.0.53')):
        reports(env, f'{line} --metadata {pair}', f'{pair} cannot be used')
    row = {'type': 'network', 'cidr': '10.3.0.0/24', 'metadata': {'dhcp.lease': '5'}}
    reports(env, 'import ' + write(env, 'plan.json', json.dumps(row)), 'dhcp.lease=5')
    reports(env, 'network edit --where tag=dhcp --yes --metadata ntp=a.example,b.example',
            "'b.example' was read as")


@test()
def removing_a_missing_metadata_key_warns(env):
    _, client = start_server(env)
    env.ipam('network', 'add', '10.1.0.0/24', '--site', 'Leeds', '--vlan', '7')
    env.ipam('allocate', 'net-1')
    reservation = client.post('/networks/net-1/reservations', {'start': '10.1.0.8'}).json()
    for command in ('network edit net-1', 'allocation edit alloc-1', 'label edit site Leeds',
                    'vlan edit vlan-1', f'reservation edit net-1 {reservation["id"]}'):
        done = env.ipam(*command.split(), '--metadata', 'servers=a,b')
        check("no metadata key 'b'" in done.stderr, f'{command}: {done.stderr}')
        check_equal(env.ipam(*command.split(), '--metadata', 'servers').stderr, '', command)
