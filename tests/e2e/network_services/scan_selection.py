"""Tests how `ipam scan` and its systemd units select networks."""
import os
import shutil

from harness import ROOT, check, check_equal, check_has, test
from harness.commands import complains
from harness.sample_data import hex_mac
from harness.servers import start_server
from harness.services import Machine
from network_services.scan_lab import Lab
from network_services.scan_steps import NETWORK, observed, scan


@test()
def scan_reports_a_missing_network_and_records_the_others(env):
    Lab(env).add_host(hex_mac(2), '10.77.0.2/24')
    _, client = start_server(env)
    client.post('/networks', {'cidr': NETWORK})
    done = scan(env, '10.99.0.0/24', 'net-9', NETWORK, '--expect-every', '900', expect=None)
    for text in ('10.99.0.0/24 is not in the address plan', 'net-9'):
        complains(done, 1, text)
    check('partial' not in done.stdout, done.stdout)
    check_equal(list(observed(client)), ['10.77.0.1', '10.77.0.2'], 'hosts')
    check_has(env.ipam('service', 'list', '--output', 'json').stdout, '10.99.0.0/24 is not in')


@test()
def scan_probes_only_the_networks_that_match_a_filter(env):
    Lab(env).add_host(hex_mac(2), '10.77.0.2/24', '10.77.0.130/24')
    _, client = start_server(env)
    client.post('/vrfs', {'name': 'red'})
    for cidr, tag, vrf in (('10.0.0.0/8', 'top', 'default'), (NETWORK, 'site', 'default'),
                           ('10.77.0.0/25', 'lan', 'default'), ('10.66.0.0/24', 'lan', 'red'),
                           ('10.77.0.128/25', 'fragile', 'default')):
        client.post('/networks', {'cidr': cidr, 'tags': [tag], 'vrf': vrf})
    check_equal(scan(env, '--where', 'tag!=fragile').stderr, '', 'warnings')
    check_equal([row['ip'] for row in client.get('/observations').json()],
                ['10.77.0.1', '10.77.0.2'], 'hosts')
    client.post('/allocations', {'network_id': 'net-1'})
    complains(scan(env, '--where', 'tag!=fragile'), 0, 'skips 10.0.0.0/8')
    for arguments, code, text in ((['tag=other'], 1, 'no network'), (['tag=site'], 1, 'subnets'),
                                  (['vrf=red'], 2, '--vrf'), (['tag=lan', NETWORK], 2, 'combined')):
        complains(scan(env, '--where', *arguments, expect=None), code, text)


@test()
def scan_units_read_their_own_settings(env):
    Lab(env).add_host(hex_mac(2), '10.77.0.2/24', '10.77.0.18/24')
    machine = Machine(env, starts_bind=False)
    _, client = start_server(env)
    client.post('/networks', {'cidr': '10.77.0.0/28'})
    client.post('/networks', {'cidr': '10.77.0.16/28', 'tags': ['east']})
    for unit, folder, setting, hosts in (
            ('ipam-scan@east', '/etc/ipam/scan-east', 'OPTIONS="--where tag=east"', 1),
            ('ipam-scan', '/etc/ipam', 'NETWORKS=10.77.0.0/28', 3)):
        shutil.copytree(os.path.join(ROOT, 'examples/discovery'), folder, dirs_exist_ok=True)
        with open(f'{folder}/scan.env', 'a', encoding='ascii') as file:
            file.write(f'IPAM_SERVER=http://127.0.0.1:{client.port}\n{setting}\n')
        machine.start(unit)
        check_equal(machine.services[unit].wait(60), 0, machine.services[unit].log())
        check_equal(len(client.get('/observations').json()), hosts, f'hosts after {unit}')
    check_equal(sorted(one['target'] for one in client.get('/services').json()),
                ['10.77.0.0/28', 'tag=east'], 'services')
