"""Tests NAT entries in the native API, the CLI and imports."""
import json
import random

from api.team_clients import Team, admin_and_red_team, all_pages
from harness import check, check_equal, check_has, test
from harness.commands import hints_in, ipam_json, ipam_line
from harness.hosts import revision_of, serve, undo, vacated_in


def with_two_sides(env):
    """The network net-1 is inside, and net-2 is outside."""
    client = serve(env)
    for cidr in '10.1.0.0/24', '203.0.113.0/28':
        client.post('/networks', {'cidr': cidr})
    return client


def publish(client, name, nat, expect=201, network='net-1', vrf=None, **more):
    metadata = {'nat': nat, **({'nat.vrf': vrf} if vrf else {})}
    return client.post('/allocations', {'network_id': network, 'hostname': name,
                                        'metadata': metadata, **more}, expect)


def set_nat(client, host, nat, expect=200):
    return client.expect(expect, 'PATCH', f'/allocations/{host}', {'metadata': {'nat': nat}})


def statuses(client, query=''):
    return [(one['hostname'], one['status']) for one in all_pages(client, f'/nat?limit=2{query}')]


@test()
def no_outside_port_is_taken_twice(env):
    client = with_two_sides(env)
    publish(client, 'web', 'TCP/203.0.113.1:443:8443 udp/203.0.113.1:5000-5010')
    for taken in ('203.0.113.1:443', 'tcp/203.0.113.1:400-500', 'udp/203.0.113.1:5010',
                  'udp/203.0.113.1:4000-5000', '203.0.113.1:80 tcp/203.0.113.1:80'):
        check_equal(publish(client, 'db', taken, 409).json()['reason'], 'NAT_PORT_IN_USE', taken)
    publish(client, 'db', 'udp/203.0.113.1:443 tcp/203.0.113.1:5000 [2001:db8::1]:443 '
                          '[2001:db8::1]:444')
    check_equal(all_pages(client, '/nat?limit=1'), client.get('/nat').json(), 'the pages')
    removed = revision_of(set_nat(client, 'alloc-1', None))
    set_nat(client, 'alloc-2', 'tcp/203.0.113.1:443')
    check_has(undo(client, removed, 409).body.decode(),
              'overlaps tcp/203.0.113.1:443 of 10.1.0.2 (db)')
    check_has(ipam_line(env, 'move 10.1.0.2 --to 10.1.0.50').stderr, 'change the firewall rule')
    for ip in '10.1.0.50', '203.0.113.1':
        check_equal([(one['inside_ip'], one['outside_port'])
                     for one in client.get(f'/addresses/{ip}').json()['nat']],
                    [('10.1.0.50', '443')], f'the entries at {ip}')


@test()
def stored_duplicates_and_free_text_are_listed_and_block_no_edit(env):
    client = with_two_sides(env)
    rows = ('ip,hostname,nat\n10.1.0.1,a,203.0.113.1:80\n10.1.0.2,b,tcp/203.0.113.1:80\n'
            '10.1.0.3,c,see ticket 7\n10.1.0.4,d,203.0.113.2\n10.1.0.5,e,203.0.113.2\n'
            '10.1.0.6,f,203.0.113.3\n10.1.0.7,g,203.0.113.4\n203.0.113.4,outside,\n')
    with open(env.path('hosts.csv'), 'w', encoding='utf-8') as file:
        file.write(rows)
    check_has(ipam_line(env, 'import hosts.csv --strict', expect=1).stderr, 'overlaps')
    check_equal(len(ipam_json(env, 'import', 'hosts.csv')['warnings']), 2, 'the warnings')
    check_equal(statuses(client), [('a', 'conflict'), ('b', 'conflict'), ('d', 'shared'),
                                   ('e', 'shared'), ('f', 'unallocated'), ('g', 'ok'),
                                   ('c', 'invalid')], 'the list')
    check_equal(statuses(client, '&status=shared&within=10.1.0.4/32'), [('d', 'shared')], 'filters')
    check_has(ipam_line(env, 'nat list --status invalid -o csv').stdout, 'see ticket 7')
    for host in 'alloc-2', 'alloc-3':
        check_equal(ipam_line(env, f'allocation edit {host} --metadata rack=1').stderr, '', host)
    ipam_line(env, 'move 10.1.0.1 10.1.0.2 --to 10.1.0.0/24')
    set_nat(client, 'alloc-4', '203.0.113.1:80', 409)
    check_has(set_nat(client, 'alloc-4', 'firewall 2').headers['warning'], 'ADDRESS:PORT')


@test()
def an_import_may_swap_two_ports(env):
    client = with_two_sides(env)
    for ports in (81, 82), (82, 81):
        with open(env.path('hosts.csv'), 'w', encoding='utf-8') as file:
            file.write('ip,hostname,nat\n10.1.0.1,a,203.0.113.1:{}\n10.1.0.2,b,203.0.113.1:{}\n'
                       .format(*ports))
        ipam_line(env, 'import hosts.csv --on-conflict update --strict')
    check_equal(statuses(client), [('b', 'unallocated'), ('a', 'unallocated')], 'the entries')


@test()
def an_ended_mapping_vacates_both_ends(env):
    client = with_two_sides(env)
    publish(client, 'web', 'tcp/203.0.113.1:443', owner='ann')
    publish(client, 'a', '203.0.113.2')
    publish(client, 'b', '203.0.113.2')
    check_equal(client.post('/allocations', {'network_id': 'net-2'}).json()['ip'], '203.0.113.3',
                'the next address that no entry names')
    check_equal(client.get('/networks/net-2/stats').json()['available_ips'], 13, 'the figure')
    ipam_line(env, 'release 10.1.0.2')
    released = client.post('/allocations/alloc-1/release', {}, 204)
    check_has(released.headers['warning'], '10.1.0.1 and 203.0.113.1 are in NAT mappings')
    check_equal(vacated_in(client, 'net-1') + vacated_in(client, 'net-2'),
                ['10.1.0.1 nat', '203.0.113.1 nat'], 'the marks')
    check_equal([client.post('/allocations', {'network_id': network, 'dry_run': True}, 200)
                 .json()['ip'] for network in ('net-1', 'net-2')], ['10.1.0.2', '203.0.113.4'],
                'the next addresses')
    check_equal(client.post('/allocations', {'network_id': 'net-1', 'owner': 'ann', 'dry_run': True,
                                             'strategy': 'sticky'}, 200).json()['ip'], '10.1.0.1',
                'the address of its owner')
    undo(client, revision_of(released))
    check_equal(vacated_in(client, 'net-1') + vacated_in(client, 'net-2'), [], 'after the undo')
    check_has(ipam_line(env, 'allocate 203.0.113.1').stderr, '10.1.0.1 (web)')
    check_has(ipam_line(env, 'release 203.0.113.1').stderr, '10.1.0.1 (web)')
    for command in hints_in(ipam_line(env, 'release 10.1.0.1').stderr, 'observation forget'):
        ipam_line(env, command.removeprefix('ipam '))
    check_equal(vacated_in(client, 'net-1') + vacated_in(client, 'net-2'), [], 'after the advice')


@test()
def an_outside_vrf_needs_access_and_follows_its_renaming(env):
    admin, red = admin_and_red_team(env)
    publish(red, 'web', '10.1.0.9:80', 404, vrf='blue')
    publish(admin, 'secret', '10.0.0.1:80', network='net-2', vrf='red')
    refusal = publish(red, 'web', '10.0.0.1:80', 409, ip='10.0.0.5').body.decode()
    shown = [refusal, red.get('/nat').body.decode(),
             red.get('/addresses/10.0.0.1?vrf=red').body.decode(),
             str(red.post('/allocations', {'network_id': 'net-1', 'ip': '10.0.0.1'}).headers)]
    check(not any('secret' in text or '10.1.0.1' in text for text in shown), shown)
    renamed = admin.expect(200, 'PATCH', '/vrfs/red', {'name': 'green'})
    publish(admin, 'later', '10.0.0.1:81', network='net-2', vrf='green')
    check_equal(statuses(admin, '&vrf=green'), [('secret', 'ok'), ('later', 'ok')], 'renamed')
    undo(admin, revision_of(renamed))
    check_equal(statuses(admin, '&vrf=red'), [('secret', 'ok'), ('later', 'ok')], 'undone')

    publish(admin, 'shared', '10.1.0.9:80', vrf='blue')
    check_equal(statuses(red, '&status=unchecked'), [('shared', 'unchecked')], 'another VRF')

    admin.post('/networks', {'cidr': '203.0.113.0/28', 'vrf': 'red'})
    admin.post('/grants', {'group': 'lan', 'role': 'allocator', 'within': '10.0.0.0/24'})
    token = admin.post('/tokens', {'name': 'lan', 'role': 'viewer', 'groups': ['lan']}).json()
    publish(Team(admin.port, token['secret']), 'app', '203.0.113.1:22', 403)


@test()
def random_writes_take_no_port_twice_and_give_out_no_exposed_address(env):
    rng = random.Random(env.seed)
    client = with_two_sides(env)
    revisions = []

    def entry():
        port = rng.randrange(80, 86)
        return (f'{rng.choice(("", "tcp/", "udp/"))}203.0.113.{rng.randint(1, 3)}:{port}' +
                rng.choice(('', '', f'-{port + 2}')))

    exposed = set()
    for step in range(200):
        hosts = client.get('/allocations?network_id=net-1').json()
        host = rng.choice(hosts)['id'] if hosts else 'alloc-1'
        path, body = rng.choice((
            ('/allocations', {'network_id': 'net-1', 'metadata': {'nat': entry()}}),
            ('/bulk', {'op': 'allocation.update', 'ids': [host],
                       'set': {'metadata': {'nat': f'{entry()} {entry()}'}}}),
            ('/bulk', {'op': 'allocation.move', 'ids': [host], 'network_id': 'net-1'}),
            ('/bulk', {'op': 'allocation.release', 'ids': [host]}),
            (f'/revisions/{rng.choice(revisions[-8:] or [0])}/undo', {})))
        response = client.request('POST', path, body)
        if 'x-ipam-undo-revision' in response.headers:
            revisions.append(revision_of(response))
        rows = client.get('/nat').json()
        taken = [(row['outside_ip'], protocol, port) for row in rows
                 for protocol in row['protocol'].split('+')
                 for ports in [[int(one) for one in row['outside_port'].split('-')]]
                 for port in range(ports[0], ports[-1] + 1)]
        check_equal(len(set(taken)), len(taken), f'the ports after step {step}')
        exposed |= {row['inside_ip'] for row in rows}
        for network, withheld in ('net-1', exposed), ('net-2', {row['outside_ip'] for row in rows}):
            free = client.post('/allocations', {'network_id': network, 'dry_run': True}, 200).json()
            check(free['ip'] not in withheld, f'{free["ip"]} is given out after step {step}')
    check(len(revisions) > 50, f'only {len(revisions)} writes succeeded')


@test()
def an_import_from_netbox_gives_mappings_only_to_new_hosts(env):
    client = serve(env)

    def address(number, ip, inside=None, vrf=None):
        return {'id': number, 'url': f'http://netbox/api/ipam/ip-addresses/{number}/',
                'address': ip + '/24', 'vrf': vrf and {'id': 1, 'name': vrf},
                'nat_inside': inside and {'id': inside, 'address': '10.0.0.99/24'}}

    with open(env.path('netbox.json'), 'w', encoding='utf-8') as file:
        json.dump([address(1, '10.0.0.1', vrf='lan'), address(2, '203.0.113.2', 1),
                   address(3, '203.0.113.3', 1), address(4, '203.0.113.4', 99)], file)
    line = 'import netbox.json --format netbox --on-conflict update --create-subnets 24'
    check_has(ipam_line(env, line).stdout, 'nat_inside of 203.0.113.4 is stored only as text')
    check_equal([(one['outside_ip'], one['outside_vrf'], one['vrf'], one['status'])
                 for one in client.get('/nat').json()],
                [(f'203.0.113.{number}', 'default', 'lan', 'ok') for number in (2, 3)], 'entries')
    check_equal(ipam_json(env, *line.split())['updated'], 0, 'a second import')
    ipam_line(env, 'allocation edit alloc-1 --metadata nat.netbox,nat.vrf')
    check_has(json.dumps(ipam_json(env, *line.split())['ignored']), 'NAT rules')
    check_equal(client.get('/nat').json(), [], 'a mapping that was removed')
