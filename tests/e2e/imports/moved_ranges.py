"""Tests that a VPC's range does not stay free when an import moves it to its own VRF."""
from harness import Environment, check, check_equal, test
from harness.commands import ipam_json
from harness.servers import start_server
from imports.results import next_subnet
from imports.steps import CLOUDS, PODS, import_cloud


@test()
def moved_ranges_are_reserved_in_the_intended_vrf(env: Environment) -> None:
    _, client = start_server(env)
    env.ipam('vrf', 'add', 'cloud')
    for vrf, options in (('default', ()), ('cloud', ('--vrf', 'cloud'))):
        for pool in ('10.26.0.0/16', '2001:db8::/48'):
            env.ipam('network', 'add', pool, '--status', 'container', '--vrf', vrf)
        for cloud in CLOUDS:
            report = import_cloud(env, cloud, *options)
            revision = client.get('/networks').headers['x-ipam-revision']
            check(f'is also reserved in 10.26.0.0/16 of the VRF {vrf}' in report, report)
            check_equal((next_subnet(env, '10.26.0.0/16', 24, vrf),
                         next_subnet(env, '2001:db8::/48', 64, vrf)),
                        ('10.26.16.0/24', '2001:db8:0:100::/64'), f'free space after {cloud}')
            before = env.ipam('export').stdout
            import_cloud(env, cloud, '--on-conflict', 'update', *options)
            check_equal(env.ipam('export').stdout, before, 'the data after a second import')
            env.ipam('undo', revision)
            check_equal(next_subnet(env, '10.26.0.0/16', 24, vrf), '10.26.0.0/24', 'after the undo')


@test()
def moved_ranges_that_remain_free_are_reported(env: Environment) -> None:
    _, client = start_server(env, '--auth', 'required')
    report = import_cloud(env, 'aws')
    check('10.26.0.0/21 in the VRF a remains free in the VRF default' in report, report)
    check('10.26.1.0/24' not in report, report)
    env.ipam('network', 'add', '10.26.0.0/16', '--status', 'container', '--vrf', 'default')
    for cidr in ('10.26.2.0/24', PODS):
        env.ipam('network', 'add', cidr, '--vrf', 'default')
    env.ipam('reservation', 'add', '10.26.0.0/16', '10.26.7.0', '10.26.8.9', '--vrf', 'default')

    token = ipam_json(env, 'token', 'create', 'team', '--role', 'editor', '--vrf', 'a,b')['secret']
    report = import_cloud(env, 'aws', '--on-conflict', 'skip', '--token', token,
                          '--server', f'http://127.0.0.1:{client.port}')
    check('VRF default' not in report, report)
    check_equal(next_subnet(env, '10.26.0.0/16', 28), '10.26.0.0/28', 'space in a hidden VRF')

    report = import_cloud(env, 'aws', '--on-conflict', 'skip')
    for cidr in ('10.26.0.0/21', PODS):
        check(f'{cidr} in the VRF a contains networks of the VRF default' in report, report)
    check_equal(next_subnet(env, '10.26.0.0/16', 28), '10.26.16.0/28', 'the next subnet')


@test()
def moved_ranges_need_no_value_for_a_required_field(env: Environment) -> None:
    start_server(env)
    env.ipam('network', 'add', '10.26.0.0/16', '--status', 'container')
    env.ipam('field', 'add', 'ticket', '--for', 'reservation', '--required')
    for options in (('--dry-run',), ()):
        report = import_cloud(env, 'azure', *options)
        check('is imported, although the field "ticket" is required' in report, report)
    check_equal(next_subnet(env, '10.26.0.0/16', 24), '10.26.16.0/24', 'the next subnet')
