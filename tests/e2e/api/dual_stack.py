"""Tests dual-stack hosts, and the renumbering of a branch."""
import json
import random

from api.team_clients import Team, admin_and_red_team
from harness import check, check_equal, check_has, test
from harness.commands import hints_in, ipam_json, ipam_line
from harness.hosts import addresses_of, revision_of, serve, undo


def add_vlan(client, vid, lengths=(24, 64), **more):
    """Returns the IDs of the IPv4 and the IPv6 network."""
    return [client.post('/networks', {'cidr': f'{base}/{length}', **more,
                                      'metadata': {'site': 'Leeds', 'vlan': str(vid)}}).json()['id']
            for base, length in zip((f'10.1.{vid}.0', f'2001:db8:1:{vid}::'), lengths)]


def allocate(client, network, name, expect=201, **more):
    return client.post('/allocations',
                       {'network_id': network, 'hostname': name, 'dual_stack': True, **more},
                       expect)


@test()
def both_addresses_are_allocated_renamed_moved_and_released_together(env):
    client = serve(env)
    add_vlan(client, 20)
    add_vlan(client, 30, (23, 64))
    made = ipam_json(env, *'allocate 10.1.20.77 -H web01 --dual-stack --ttl 1h --owner ann '
                     '--metadata rack=7,nat=203.0.113.9'.split())
    twin = made['twin']
    check_equal((twin['ip'], twin['owner'], twin['expires_at'], twin['metadata']),
                ('2001:db8:1:20::77', 'ann', made['expires_at'], {'rack': '7'}), 'the twin')
    for line in ('allocation edit 10.1.20.77 -H shop01', 'lease renew 10.1.20.77 --ttl 2h',
                 'move 2001:db8:1:20::77 --to 10.1.31.5'):
        check('also has' not in ipam_line(env, line + ' --whole-host').stderr, line)
    check_equal(addresses_of(client, 'shop01'), ['10.1.31.5', '2001:db8:1:30::31:5'], 'the move')
    check_equal({one['name'] for one in ipam_json(env, 'history', 'shop01')},
                {'10.1.20.77', '2001:db8:1:20::77', '10.1.31.5', '2001:db8:1:30::31:5'}, 'history')
    released = ipam_json(env, *'release 10.1.31.5 --whole-host'.split())
    check_equal(addresses_of(client, 'shop01'), [], 'after the release')
    undo(client, released['revision'])
    check_equal(len(addresses_of(client, 'shop01')), 2, 'after the undo')


@test()
def a_change_of_one_half_names_the_command_that_completes_it(env):
    client = serve(env)
    network = add_vlan(client, 20)[0]
    add_vlan(client, 30)
    for number, change in enumerate((
            'release {}', 'allocation edit {} -H renamed', 'allocation edit {} --owner "ann lee"',
            'allocation edit {} --mac 02:00:00:00:01:01', 'allocation edit {} --permanent',
            'allocation edit {} --ttl 1d', 'move {} --to 10.1.30.40'), 1):
        made = allocate(client, network, f'app{number}', mac=f'02:00:00:00:00:0{number}',
                        ttl=600).json()
        warned = ipam_line(env, change.format(made['ip'])).stderr
        check_has(warned, made['twin']['ip'])
        [command] = hints_in(warned, 'release|allocation edit|move')
        check('also has' not in ipam_line(env, command.removeprefix('ipam ')).stderr, command)
    check_equal(addresses_of(client, 'app7'), ['10.1.30.40', '2001:db8:1:30::40'], 'moved halves')
    made = allocate(client, network, 'lease', ttl=600).json()
    check_has(ipam_line(env, f'lease renew {made["ip"]} --ttl 900').stderr, made['twin']['ip'])
    check_equal(ipam_line(env, f'allocation edit {made["ip"]} -d rack').stderr, '', 'a description')


@test()
def the_twin_network_must_be_clear_and_have_room(env):
    client = serve(env)
    alone = client.post('/networks', {'cidr': '10.9.0.0/24'}).json()['id']
    check_equal(allocate(client, alone, 'a', 409).json()['reason'], 'NO_TWIN_NETWORK', 'no VLAN')
    network, first = add_vlan(client, 20, (24, 126))
    client.post('/networks', {'cidr': 'fd00::/64', 'metadata': {'site': 'Leeds', 'vlan': '20'}})
    check_has(ipam_line(env, f'allocate {network} -H a --dual-stack', expect=1).stderr,
              '(2001:db8:1:20::/126, fd00::/64): choose one with --twin')
    check_equal(allocate(client, network, 'a', twin='fd00::99').json()['twin']['ip'], 'fd00::99',
                'a named address')
    allocate(client, network, 'b', 409, twin=alone)
    while client.request('POST', '/allocations', {'network_id': first}).status == 201:
        pass
    check_has(allocate(client, network, 'b', 409, twin=first).body.decode(), '2001:db8:1:20::/126')
    allocate(client, network, '', 400)
    check_equal(addresses_of(client, 'b'), [], 'after the refusals')
    client.expect(200, 'PATCH', f'/networks/{first}', {'status': 'deprecated'})
    client.post('/allocations', {'cidr': 'fd00::/64', 'ip': 'fd00::2'})
    check_has(allocate(client, network, 'b').headers['warning'], 'fd00::2 is not available')


@test()
def reuse_adds_the_missing_half_and_leaves_a_stranger(env):
    client = serve(env)
    network, other = add_vlan(client, 20)
    client.post('/allocations', {'network_id': network, 'hostname': 'old', 'owner': 'ann'})
    added = allocate(client, network, 'old', reuse=True).json()
    check_equal((added['reused'], added['twin']['owner']), (True, 'ann'), 'the missing half')
    check_equal(allocate(client, network, 'old', 200, reuse=True).json()['twin']['id'],
                added['twin']['id'], 'a repeated request')
    client.post('/allocations', {'network_id': other, 'hostname': 'app', 'owner': 'bob'})
    check_equal(allocate(client, network, 'app', 409, reuse=True).json()['reason'],
                'HOSTNAME_IN_USE', "another team's host")
    both = client.post('/transactions', {'operations': [
        {'op': 'allocation.create', 'network_id': network, 'hostname': 'app', 'owner': 'ann'},
        {'op': 'allocation.create', 'twin_of': '$0.id'}]}, 200).json()
    check_has(ipam_line(env, f'release {both[0]["ip"]} --whole-host').stderr, 'leaves out')
    check_equal([one['owner'] for one in client.get('/allocations?hostname=app').json()], ['bob'],
                'the namesakes')
    client.post('/allocations', {'network_id': other, 'hostname': 'old', 'owner': 'ann'})
    check_has(ipam_line(env, f'release {added["ip"]} --whole-host', expect=1).stderr, 'unclear')


@test()
def a_dual_stack_write_needs_a_grant_for_each_half(env):
    admin, red = admin_and_red_team(env)
    network = add_vlan(admin, 20, vrf='red')[0]
    made = allocate(red, network, 'web').json()
    admin.post('/grants', {'group': 'v4', 'role': 'allocator', 'within': '10.1.0.0/16'})
    token = admin.post('/tokens', {'name': 'v4', 'role': 'viewer', 'groups': ['v4']}).json()
    half = Team(admin.port, token['secret'])
    allocate(half, network, 'db', 403)
    half.post('/bulk', {'op': 'allocation.release', 'ids': [made['id']], 'whole_host': True}, 403)
    check_equal(len(admin.get('/allocations').json()), 2, 'the allocations')


@test()
def random_dual_stack_writes_leave_no_half_and_touch_no_stranger(env):
    rng = random.Random(env.seed)
    client = serve(env)
    networks = [add_vlan(client, 20, (24, 125))[0], add_vlan(client, 30)[0]]

    def halves():
        found = {}
        for one in client.get('/allocations?limit=1000').json():
            found.setdefault((one['owner'], one['hostname']), []).append(one)
        return found

    for step in range(200):
        before = halves()
        owner, name = host = rng.choice(('red', 'blue')), f'app{rng.randrange(6)}'
        path, body = '/bulk', {'whole_host': True, **rng.choice((
            {'op': 'allocation.release'}, {'op': 'allocation.renew', 'set': {'ttl': 900 + step}},
            {'op': 'allocation.update', 'set': {'description': str(step)}},
            {'op': 'allocation.move', 'network_id': rng.choice(networks)}))}
        if host in before:
            body['ids'] = [rng.choice(before[host])['id']]
        else:
            path, body = '/allocations', {'network_id': rng.choice(networks), 'hostname': name,
                                          'owner': owner, 'ttl': 600, 'dual_stack': True}
        # A client that has lost the response sends its request again.
        answers = [client.request('POST', path, body, {'Idempotency-Key': f'step-{step}'})
                   for _ in range(2)]
        check_equal(answers[1].body.decode(), answers[0].body.decode(), f'the retry of step {step}')
        check(answers[0].status < 300 or b'NETWORK_FULL' in answers[0].body, answers[0].body)
        check('HALF_OF_HOST' not in str(answers[0].headers), answers[0].headers)
        after = halves()
        for one, (a, b) in after.items():
            check_equal([a[key] for key in ('description', 'expires_at')],
                        [b[key] for key in ('description', 'expires_at')], f'{one} at step {step}')
            check_equal(abs(int(a['network_id'][4:]) - int(b['network_id'][4:])), 1, 'one VLAN')
        check_equal({one: value for one, value in after.items() if one != host},
                    {one: value for one, value in before.items() if one != host}, 'other hosts')


def exported_block(client, number):
    """Returns the rows of 10.NUMBER.0.0/16 without what a renumbering changes."""
    text = client.get(f'/export?format=json&within=10.{number}.0.0/16').body.decode()
    rows = [json.loads(line) for line in text.replace(f'10.{number}.', '10.N.').splitlines()]
    return [{key: value for key, value in row.items() if key != 'revision' and
             (key, row.get('cidr')) != ('description', '10.N.0.0/16')}
            for row in rows if row['type'] in ('network', 'reservation', 'allocation')]


@test()
def two_commands_renumber_a_branch(env):
    client = serve(env)
    client.post('/networks', {'cidr': '10.1.0.0/16', 'status': 'container', 'description': 'Leeds',
                              'metadata': {'site': 'Leeds', 'circuit': 'C-1'}})
    office = add_vlan(client, 20)[0]
    client.expect(200, 'PATCH', f'/networks/{office}', {'gateway': '10.1.20.1', 'tags': ['dhcp']})
    client.post(f'/networks/{office}/reservations',
                {'start': '10.1.20.100', 'end': '10.1.20.199', 'tags': ['dhcp']})
    client.post('/networks', {'cidr': '10.1.40.0/25', 'metadata': {'tenant': 'Acme', 'vlan': '40'}})
    allocate(client, office, 'web', ip='10.1.20.77', metadata={'nat': 'tcp/203.0.113.9:443'})
    for line in ('10.1.20.1 -H router', '10.1.20.150 -H phone --force --mac 02:00:00:00:00:01',
                 '10.1.40.9 -H acme'):
        ipam_line(env, 'allocate ' + line)
    before = exported_block(client, 1)
    move = 'move 10.1.0.0/16 --to 10.2.0.0/16 --keep-offset --subnets --yes'
    client.post('/networks', {'cidr': '10.3.0.0/16'})
    check_has(ipam_line(env, move.replace('10.2.', '10.3.'), expect=1).stderr,
              'has no subnet 10.3.20.0/24')
    ipam_line(env, 'network add 10.2.0.0/16 --like 10.1.0.0/16 --keep-vlans')
    pool = client.get('/addresses/10.2.20.150').json()['reservation']
    path = f'/networks/{pool["network_id"]}/reservations/{pool["id"]}'
    shrunk = client.expect(200, 'PATCH', path, {'end': '10.2.20.198', 'force': True})
    check_has(ipam_line(env, move, expect=1).stderr, '10.2.20.150 is reserved')
    undo(client, revision_of(shrunk))
    moved = ipam_line(env, move + ' --output json')
    check('also has' not in moved.stderr, moved.stderr)
    check_equal(exported_block(client, 2), before, 'the new block')
    back = undo(client, json.loads(moved.stdout)['revision'])
    check_equal(exported_block(client, 1), before, 'the old block after the undo')
    undo(client, revision_of(undo(client, revision_of(back))))
    [command] = hints_in(ipam_line(env, move, expect=1).stderr, 'observation forget')
    ipam_line(env, command.removeprefix('ipam '))
    ipam_line(env, move)
    check_equal(addresses_of(client, 'web'), ['10.2.20.77', '2001:db8:1:20::77'], 'the twins')
