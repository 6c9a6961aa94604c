"""Tests that Ansible reads the exported inventory."""
from harness import check_equal, test
from harness.netbox_clients import need_ansible
from harness.servers import start_server
from imports.results import read_inventory


@test()
def ansible_reads_the_exported_inventory(env):
    need_ansible(env)
    _, client = start_server(env)
    client.post('/vrfs', {'name': 'lab'})
    for network in ({'cidr': '2001:db8::/64'}, {'cidr': '10.0.0.0/24', 'vrf': 'lab'},
                    {'cidr': '10.0.0.0/24', 'metadata': {'site': 'New York', 'role': 'servers'}},
                    {'cidr': '10.1.0.0/16', 'metadata': {'site': 'Zürich–Süd'}}):
        client.post('/networks', network)
    for network, host in (
            (1, {'hostname': 'web'}), (1, {'hostname': 'six'}), (2, {'hostname': 'hidden'}),
            (3, {'hostname': 'WEB', 'tags': ['prod', '{{ 1 + 1 }}]:vars']}),
            (3, {'hostname': 'db.example.com', 'metadata': {'role': 'data', 'tenant': 'A&B'}}),
            (3, {'hostname': 'web'}), (3, {'name': 'no hostname'}),
            (3, {'hostname': 'block', 'count': 4})):
        revision = client.post('/allocations', {'network_id': f'net-{network}', **host}).json()[
            'revision']
    new_york = {'ipam_prefix_length': 24, 'ipam_site': 'New York'}
    expected = ({'site_new_york': ['db.example.com', 'web'], 'role_servers': ['web'],
                 'role_data': ['db.example.com'], 'tenant_a_b': ['db.example.com'],
                 'tag_prod': ['web'], 'tag_1_1_vars': ['web'], 'ungrouped': ['six']},
                {'web': {'ansible_host': '10.0.0.1', **new_york, 'ipam_role': 'servers',
                         'ipam_gateway': None, 'ipam_tenant': None},
                 'six': {'ansible_host': '2001:db8::2', 'ipam_prefix_length': 64},
                 'db.example.com': {'ansible_host': '10.0.0.2', **new_york, 'ipam_role': 'data',
                                    'ipam_tenant': 'A&B'}})
    check_equal(read_inventory(env), expected, 'inventory')
    check_equal(list(read_inventory(env, '--vrf', 'lab')[1]), ['hidden'], 'another VRF')
    check_equal(read_inventory(env, '--where', 'role=data')[0]['site_new_york'], ['db.example.com'],
                'the site of a host whose network does not match the filter')

    # These hosts need several sections of the same group.
    names = sorted(f'{"h" * 60}.{"x" * 60}.n{number}' for number in range(1200))
    client.post('/transactions', {'operations': [
        {'op': 'allocation.create', 'network_id': 'net-4', 'hostname': name} for name in names]},
        200)
    with open(env.path('large.ini'), 'w', encoding='utf-8') as file:
        file.write(env.ipam('export', '--format', 'ansible').stdout)
    listed = env.run(['ansible', '-i', 'large.ini', '--list-hosts', 'site_zürich_süd'])
    check_equal((sorted(listed.stdout.split()[2:]), listed.stderr), (names, ''),
                'hosts of a large group, and warnings')
    check_equal(read_inventory(env, '--at', str(revision)), expected, 'earlier inventory')
