"""Tests that commands choose the right VRF, stay in it and name it."""
from cli.steps import reports, start_with, start_with_plan
from harness import check, check_equal, test
from harness.commands import ipam_line, result_of


@test()
def commands_find_the_only_vrf_of_an_address(env):
    client = start_with(env, 'vrf add blue', 'network add 10.9.0.0/24 --vrf blue',
                        'allocate --cidr 10.9.0.0/24 -H web')
    shown = ipam_line(env, 'address show 10.9.0.1').stdout
    check('Status: allocated' in shown and 'VRF: blue' in shown, shown)
    client.post('/observations', {'vrf': 'blue', 'hosts': [{'ip': '10.9.0.7'}]}, 200)
    for line in ('observation list 10.9.0.0/24', 'adopt 10.9.0.7'):
        reports(env, line, '')
    reports(env, 'move 10.9.0.7 --to 10.9.0.8', '--vacated 10.9.0.7 --vrf blue')
    reports(env, 'release 10.9.0.8', '')
    reports(env, 'observation forget 10.9.0.0/24', '--vrf blue')
    ipam_line(env, 'vrf add red')
    ipam_line(env, 'network add 10.9.0.0/24 --vrf red')
    reports(env, 'address show 10.9.0.1', '(blue, red)')
    for line in ('allocate --cidr 10.9.0.0/24', 'adopt 10.9.0.7', 'release 10.9.0.1'):
        reports(env, line, '(blue, red)', 1)


@test()
def a_release_does_not_cross_overlapping_vrfs(env):
    start_with(env, 'vrf add blue', 'network add 10.0.0.0/24', 'network add 10.0.0.0/24 --vrf blue',
               'allocate net-2 -H database --ttl 1h')
    check_equal(result_of(env, 'allocate --cidr 10.0.0.0/24 --ip 10.0.0.9')['network_id'], 'net-1',
                'the preferred network')
    for line in ('release 10.0.0.1', 'release 10.0.0.9 10.0.0.1'):
        reports(env, line, '--vrf', 1)
    reports(env, 'lease renew 10.0.0.1 --ttl 2h', 'in the VRF blue')
    reports(env, 'release 10.0.0.9', '')
    reports(env, 'release 10.0.0.1 --vrf blue', '')


@test()
def alerts_name_their_vrf(env):
    client = start_with(env, 'vrf add factory',
                        'network add 10.0.0.0/27 --threshold 80 --vrf factory',
                        'allocate net-1 -k 28 --scattered')
    client.post('/observations', {'vrf': 'factory', 'hosts': [{'ip': '10.0.0.30'}]}, 200)
    token = result_of(env, 'token create chat --role viewer --vrf factory')['secret']
    for options in ('--state all', f'--state team --token {token}'):
        chat = ipam_line(env, f'notify --once --since start --format slack {options}').stdout
        for alert in (' has reached', ': 10.0.0.30'):
            check('10.0.0.0/27 in VRF factory' + alert in chat, chat)


@test()
def hosts_leave_their_vrf_only_on_request(env):
    client = start_with_plan(env)
    client.post('/vrfs', {'name': 'blue'}, 201)
    network = client.post('/networks', {'cidr': '10.40.0.0/24', 'vrf': 'blue'}, 201).json()['id']
    host = client.post('/allocations', {'network_id': network, 'owner': 'lab'}, 201).json()['id']
    for hosts in (['10.40.0.0/24'], [host], ['--where', 'owner=lab']):
        for destination in ('10.30.10.0/24', '10.30.10.5'):
            move = ('move', *hosts, '--to', destination, '--dry-run')
            check('--to-vrf' in env.ipam(*move, expect=1).stderr, f'the advice of {move}')
            env.ipam(*move, '--to-vrf', 'default')
    mixed = env.ipam('move', host, '10.30.14.9', '--to', '10.30.10.0/24', expect=1).stderr
    check('several VRFs' in mixed, mixed)
    env.ipam('move', host, '--to', '10.40.0.9')
