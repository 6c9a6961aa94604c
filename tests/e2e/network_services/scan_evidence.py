"""Tests that scans and imports distinguish replies, cache entries and leases."""
import json
import time

from harness import check_equal, check_has, test
from harness.commands import complains
from harness.files import write
from harness.preloads import own_wall_clock
from harness.sample_data import hex_mac
from harness.servers import start_server
from network_services.scan_lab import Lab
from network_services.scan_steps import (FAR, NETWORK, ROUTER, RoutedLab, next_free, observed,
                                         replace_walker, scan)

KEA_HEADER = 'address,hwaddr,client_id,valid_lifetime,expire,subnet_id,hostname,state\n'


def events(client):
    return [entry['action'] for entry in client.get('/audit').json()
            if entry['action'].endswith('_found')]


def lease(last, number, seconds=3600):
    return f'10.77.0.{last},{hex_mac(number)},,{seconds},{int(time.time()) + seconds},1,,0\n'


def list_in_router(env, entries, first=''):
    """Makes each router list these MAC addresses by IP address, after a shell command."""
    write(env, 'walk', ''.join(f'.1.3.6.1.2.1.4.22.1.2.3.{ip} {one}\n'
                               for ip, one in entries.items()))
    replace_walker(env, f'case "$*" in *.4.22.1.2) {first}\ncat walk; esac')


@test()
def scan_withholds_a_released_address_only_while_a_router_lists_it(env):
    lab = Lab(env)
    lab.add_host(hex_mac(2), '10.77.0.2/24')
    port = lab.add_host(hex_mac(3), '10.77.0.3/24')
    server, client = start_server(env)
    client.post('/networks', {'cidr': NETWORK, 'gateway': '10.77.0.1'})
    entries = {f'10.77.0.{n}': hex_mac(n) for n in (2, 3, 4)}
    for ip, one in entries.items():
        client.post('/allocations', {'cidr': NETWORK, 'ip': ip, 'mac': one})
    # One host has gone before the scan, and another is released after it has replied.
    env.ipam('release', '10.77.0.4')
    list_in_router(env, entries, first='./ipam release 10.77.0.3 >/dev/null')
    check_has(scan(env, NETWORK, '--router', ROUTER).stdout,
              'Found 4 hosts: 4 recorded, 0 unchanged')
    check_equal(events(client), [], 'events')
    check_equal(next_free(client), '10.77.0.5', 'next address while the router lists the hosts')

    lab.ip(f'link delete {port}', namespace='hosts')
    list_in_router(env, {'10.77.0.2': hex_mac(2)})
    server.stop()
    env.variables.update(own_wall_clock(env), FAKETIME='+3d')
    _, client = start_server(env)
    del env.variables['LD_PRELOAD']
    scan(env, NETWORK, '--router', ROUTER)
    check_equal([next_free(client), next_free(client)], ['10.77.0.3', '10.77.0.4'], 'addresses')


@test()
def scan_with_a_router_protects_the_addresses_of_a_load_balancer(env):
    lab = RoutedLab(env, '2c')
    lab.ip(*(f'address add 10.78.0.{n}/27 dev eth0' for n in range(5, 23)), namespace='h3')
    scan(env, FAR, '--router', ROUTER, '--expect-every', '900')
    check_equal(next_free(lab.client), '10.78.0.23', 'next address')
    check_has(env.ipam('service', 'list', '--output', 'json').stdout,
              f'{hex_mac(3)} responded for 19 addresses')


@test()
def scan_tells_a_full_network_from_a_firewall(env):
    """Scans real hosts, a load balancer and a firewall, which all answer many pings."""
    _, client = start_server(env)
    lab, networks = Lab(env), [f'10.78.{n}.0/27' for n in range(3)]
    lab.add_host(hex_mac(254), f'{ROUTER}/24')
    lab.ip(f'route add 10.78.0.0/16 via {ROUTER}')
    lab.ip(*(f'route add local 10.78.{block} dev lo'
             for block in ('0.0/27', '1.0/28', '1.16/30', '2.0/27')), namespace='hosts')
    ids = [client.post('/networks', {'cidr': cidr}).json()['id'] for cidr in networks]
    list_in_router(env, {**{f'10.78.0.{n}': hex_mac(n) for n in range(1, 31)},
                         **{f'10.78.1.{n}': hex_mac(99) for n in range(1, 20)},
                         **{f'10.78.2.{n}': hex_mac(100 + n) for n in range(1, 9)}})
    done = scan(env, *networks, '--router', ROUTER, expect=None)
    complains(done, 1, f'Error: 30 addresses in {networks[2]} were not recorded')
    check_has(done.stdout, 'Found 79 hosts: 57 recorded, 0 unchanged')
    check_equal([len(observed(client, one)) for one in ids], [30, 19, 8], 'hosts')


@test()
def imported_leases_succeed_each_other_in_a_pool(env):
    _, client = start_server(env)
    client.post('/networks', {'cidr': NETWORK})
    env.ipam('reservation', 'add', NETWORK, '10.77.0.100', '10.77.0.199', '-t', 'dhcp')
    text = KEA_HEADER + lease(101, 3) + lease(101, 3, 0) + lease(102, 4, -60)
    for rows in (lease(100, 1), lease(100, 1, 0) + lease(100, 2)):
        text += rows
        write(env, 'leases.csv', text)
        env.ipam('observation', 'import', 'leases.csv', '--partial')
    check_equal(observed(client, field='mac'), {'10.77.0.100': hex_mac(2)}, 'clients')
    check_equal((observed(client), events(client)), ({'10.77.0.100': 'reserved'}, []), 'findings')


@test()
def imported_leases_survive_a_damaged_row(env):
    _, client = start_server(env)
    client.post('/networks', {'cidr': NETWORK})
    write(env, 'leases.csv', KEA_HEADER + lease(1, 1) + '10.77.\n' + lease(3, 3))
    complains(env.ipam('observation', 'import', 'leases.csv'), 0, 'Warning: line 3')
    check_equal(list(observed(client)), ['10.77.0.1', '10.77.0.3'], 'hosts')
    env.ipam('import', 'leases.csv', expect=1)


@test()
def imported_table_is_split_between_networks(env):
    """The server recognizes the proxy only if both ends of its network are in one request."""
    _, client = start_server(env)
    client.post('/networks', {'cidr': '10.2.0.0/16'})
    proxied = {*range(1, 11), *range(39991, 40001)}
    write(env, 'arp', ''.join(
        f'10.{block}.{n >> 8}.{n & 255} 0200.0000.{0 if n in proxied else n:04x}\n'
        for block, count in ((1, 26000), (2, 40000)) for n in range(1, count + 1)))
    done = env.ipam('observation', 'import', 'arp', '--dry-run', '--output', 'json',
                    seconds_max=180)
    report = json.loads(done.stdout)
    check_equal((report['outside'], report['recorded']), (26000, 39980), 'counts')
