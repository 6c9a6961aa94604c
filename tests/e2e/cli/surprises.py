"""Tests that everyday commands choose the right VRF, avoid live hosts and warn of bad metadata."""
import json
import shlex

from cli.daily_tasks import write
from cli.standalone import start_server
from harness import check, check_equal, test

MAC = '02:00:00:00:00:05'


def run(env, line, expect=0):
    return env.ipam(*shlex.split(line), expect=expect)


def result(env, line):
    return json.loads(run(env, line + ' --output json').stdout)


def start(env, *lines):
    _, client = start_server(env)
    for line in lines:
        run(env, line)
    return client


def reports(env, line, text, expect=0):
    """Checks that the standard error has the text, or is empty if the text is."""
    error = run(env, line, expect).stderr
    check(text in error if text else not error, f'{line}: {error}')


def transact(env, *operations):
    """Previews a transaction, and returns its last result and its warnings."""
    name = write(env, 'operations.json', json.dumps({'operations': operations}))
    done = run(env, f'transaction apply {name} --dry-run --output json')
    return json.loads(done.stdout)[-1], done.stderr


@test()
def commands_find_the_only_vrf_of_an_address(env):
    client = start(env, 'vrf add blue', 'network add 10.9.0.0/24 --vrf blue',
                   'allocate --cidr 10.9.0.0/24 -H web')
    shown = run(env, 'address show 10.9.0.1').stdout
    check('Status: allocated' in shown and 'VRF: blue' in shown, shown)
    client.post('/observations', {'vrf': 'blue', 'hosts': [{'ip': '10.9.0.7'}]}, 200)
    for line in ('observation list 10.9.0.0/24', 'adopt 10.9.0.7', 'move 10.9.0.7 --to 10.9.0.8',
                 'release 10.9.0.8'):
        reports(env, line, '')
    reports(env, 'observation forget 10.9.0.0/24', '--vrf blue')
    run(env, 'vrf add red')
    run(env, 'network add 10.9.0.0/24 --vrf red')
    reports(env, 'address show 10.9.0.1', '(blue, red)')
    for line in ('allocate --cidr 10.9.0.0/24', 'adopt 10.9.0.7', 'release 10.9.0.1'):
        reports(env, line, '(blue, red)', 1)


@test()
def a_release_does_not_cross_overlapping_vrfs(env):
    start(env, 'vrf add blue', 'network add 10.0.0.0/24', 'network add 10.0.0.0/24 --vrf blue',
          'allocate net-2 -H database --ttl 1h')
    check_equal(result(env, 'allocate --cidr 10.0.0.0/24 --ip 10.0.0.9')['network_id'], 'net-1',
                'the preferred network')
    for line in ('release 10.0.0.1', 'release 10.0.0.9 10.0.0.1'):
        reports(env, line, '--vrf', 1)
    reports(env, 'lease renew 10.0.0.1 --ttl 2h', 'in the VRF blue')
    reports(env, 'release 10.0.0.9', '')
    reports(env, 'release 10.0.0.1 --vrf blue', '')


@test()
def a_renewal_warns_of_a_permanent_host_and_an_edit_restores_it(env):
    start(env, 'network add 10.0.0.0/24', 'allocate net-1 -H database')
    for host in ('10.0.0.1', '--where hostname=database --yes'):
        reports(env, 'lease renew 10.0.0.1 --ttl 1h --dry-run', 'was permanent')
        reports(env, 'lease renew 10.0.0.1 --ttl 1h', 'was permanent')
        reports(env, 'lease renew 10.0.0.1 --ttl 1h', '')
        run(env, f'allocation edit {host} --permanent')
        check_equal(result(env, 'allocation show alloc-1')['expires_at'], None, 'the expiry')


@test()
def a_move_avoids_the_addresses_that_it_vacates(env):
    start(env, 'network add 10.0.1.0/29', 'network add 10.0.2.0/24',
          *(f'allocate net-{n} -t web --owner team' for n in (1, 1, 2)))
    move = 'move --where tag=web --to net-1 --dry-run'
    for strategy in ('first', 'last', 'random', 'sparse', 'sticky'):
        run(env, f'network edit net-1 --strategy {strategy}')
        new = {host['new_ip'] for host in result(env, move)['objects']}
        check_equal(len(new - {'10.0.1.1', '10.0.1.2'}), 3, f'{strategy}: {new}')
    run(env, 'allocate net-1 -k 2')
    reports(env, move, 'not used again', 1)


@test()
def a_transaction_takes_vacated_addresses_last(env):
    start(env, 'network add 10.0.0.0/28', 'allocate net-1 -H old',
          'reservation add net-1 10.0.0.13-10.0.0.14', 'allocate net-1 --reservation res-1')
    releases = [{'op': 'allocation.release', 'id': f'alloc-{n}'} for n in (1, 2)]
    for fields, ip, warns in (({}, '10.0.0.2', False), ({'ip': '10.0.0.1'}, '10.0.0.1', False),
                              ({'reservation_id': 'res-1'}, '10.0.0.14', False),
                              ({'count': 12}, '10.0.0.1', True)):
        host, warning = transact(
            env, *releases, {'op': 'allocation.create', 'network_id': 'net-1', **fields})
        check_equal((host['ip'], 'no other room' in warning), (ip, warns), str(fields))
    carve = {'op': 'network.carve', 'id': 'net-1', 'prefix_length': 30}
    subnets, _ = transact(env, *releases, carve, carve)
    check_equal(subnets[0]['cidr'], '10.0.0.8/30', 'the second subnet')


@test()
def an_observed_device_is_drawn_avoided_and_named(env):
    client = start(env, 'network add 10.1.0.0/28', 'network add 10.2.0.0/16 --site York')
    hosts = [{'ip': '10.1.0.5', 'mac': MAC, 'hostname': 'camera.example'}, {'ip': '10.2.0.1'}]
    client.post('/observations', {'hosts': hosts}, 200)
    for network, row in (('net-1', ' -....?.........-'), ('net-2', ' ?··')):
        drawn = run(env, f'map {network}').stdout
        check(row in drawn, drawn)
    free = [block['cidr'] for block in result(env, 'network free net-1 -p 30')]
    check_equal(free, ['10.1.0.0/30', '10.1.0.8/30', '10.1.0.12/30'], 'the free blocks')
    for parent in ('net-2', 'net-2 --strategy best', '--where site=York'):
        subnet = result(env, f'network carve {parent} -p 24 --gateway first --dry-run')[0]
        check_equal(subnet['gateway'], '10.2.1.1', parent)
    reports(env, 'network carve net-1 -p 29 --count 2', 'recently seen', 1)
    run(env, 'allocate 10.1.0.9 -H other')
    rows = write(env, 'hosts.csv', 'ip,mac\n10.1.0.5,02:11:11:11:11:11\n')
    for line, text in (('allocate 10.1.0.5 --mac 02:11:11:11:11:11', MAC), (f'import {rows}', MAC),
                       ('allocate 10.1.0.4 -k 3', MAC), ('move 10.1.0.9 --to 10.1.0.5', MAC),
                       ('allocate 10.2.0.1 -H new', 'recently seen'), ('adopt 10.1.0.5', ''),
                       (f'allocate 10.1.0.5 --mac {MAC}', ''), ('allocate 10.1.0.5 -H camera', '')):
        reports(env, line + ' --dry-run', text)
    reports(env, 'allocate 10.1.0.5 -H new', MAC)
    run(env, 'reservation add net-2 10.2.5.1-10.2.5.9 -t dhcp')
    reports(env, 'allocate net-2 --reservation res-1', 'may have leased')


@test()
def documented_metadata_is_checked_when_it_is_written(env):
    start(env, 'network add 10.1.0.0/24 -t dhcp', 'allocate net-1 -H web')
    for last, quote in (('10.0.1.53', ''), ('10.0.2.53', '"')):
        pair = f'{quote}dhcp.dns=10.0.0.53,{last}{quote}'
        reports(env, f"network edit net-1 --metadata '{pair},rack=7'", '')
        exported = run(env, 'export --format kea').stdout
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
def alerts_name_their_vrf(env):
    client = start(env, 'vrf add factory', 'network add 10.0.0.0/27 --threshold 80 --vrf factory',
                   'allocate net-1 -k 28 --scattered')
    client.post('/observations', {'vrf': 'factory', 'hosts': [{'ip': '10.0.0.30'}]}, 200)
    token = result(env, 'token create chat --role viewer --vrf factory')['secret']
    for options in ('--state all', f'--state team --token {token}'):
        chat = run(env, f'notify --once --since start --format slack {options}').stdout
        for alert in (' has reached', ': 10.0.0.30'):
            check('10.0.0.0/27 in VRF factory' + alert in chat, chat)
