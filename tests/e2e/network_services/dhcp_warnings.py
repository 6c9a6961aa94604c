"""Tests the warnings of `ipam dhcp sync` about what clients get without anybody's intention."""
import json
import re

from harness import check, check_equal, check_has, test, wait_until
from harness.commands import complains
from harness.dhcp_lab import NETWORK, Lab, add_host, start_plan
from harness.sample_data import mac
from network_services.dhcp_steps import option

POOL = '10.77.0.100 - 10.77.0.101'


def start_service(env, sync):
    service = env.start('sync', ['./ipam', *sync, '--expect-every', '1'])
    wait_until('the first round has ended', lambda: re.search(r'hosts?\)', service.log()))
    return service


def report_when_ok(client, hosts):
    """Waits for the status `ok` with this number of hosts, and returns the report as text."""
    return json.dumps(wait_until('the service is ok', lambda: [
        one for one in client.get('/services').json()
        if (one['state'], one['counts']['hosts']) == ('ok', hosts)]))


@test()
def dhcp_warns_of_another_address_in_dhcpds_main_configuration(env):
    lab = Lab(env, 'dhcpd')
    _, client = start_plan(env)
    declare = 'host own{0} {{ hardware ethernet 2:0:0:0:0:{0}; fixed-address {1}; }}\n'.format
    # Only the hosts 11 and 12 are known to have another address on the link.
    lab.write('own.conf', declare(11, '10.77.0.31') + declare(12, '10.79.0.32, 10.78.0.32') +
              declare(13, 'localhost') + declare(14, '10.79.0.34') + declare(15, '10.77.0.15'))
    lab.write('dhcpd.conf', f'''subnet 10.79.0.0 netmask 255.255.255.0 {{ }}
        shared-network lan {{ subnet 10.77.0.0 netmask 255.255.255.0 {{ }}
                              subnet 10.78.0.0 netmask 255.255.255.0 {{ }} }}
        include "{env.path('own.conf')}"; include "{lab.file}";''')
    lab.write('leases', '')
    sync = ('dhcp', 'sync', 'dhcpd', '--file', lab.file, '--dhcp-config', 'dhcpd.conf',
            '--reload', 'true')

    def check_warnings(log):
        check_equal(re.findall(r'declares (\S+) with (\S+), .* instead of (\S+)\. Remove', log),
                    [(mac(number), other, f'10.77.0.{number}') for number, other in
                     ((11, '10.77.0.31'), (12, '10.78.0.32'))], 'the warnings')

    def served_address():
        dhcpd = env.start('dhcpd', 'dhcpd -d --no-pid -cf dhcpd.conf -lf leases lan'.split())
        address = lab.address(mac(11), 10)
        dhcpd.stop()
        return address

    add_host(client, 10)
    env.ipam(*sync, '--once')
    for number in range(11, 16):
        add_host(client, number)
    preview = env.ipam(*sync, '--dry-run')
    check_has(preview.stdout, 'of the main configuration gains the second address 10.77.0.11')
    check_warnings(preview.stderr)
    service = start_service(env, sync)
    add_host(client, 16)
    check('10.77.0.31' in report_when_ok(client, 7), 'the report lacks the warning')
    check('second address' not in service.log(), 'a host is reported twice')
    check_warnings(service.log())
    check_equal((service.stop(), served_address()), (0, '10.77.0.31'), 'exit code and address')
    check_warnings(env.ipam(*sync, '--once').stderr)

    lab.write('own.conf', '')
    check('declares' not in env.ipam(*sync, '--once').stderr, 'the advice did not help')
    check_equal(served_address(), '10.77.0.11', 'the address without the other declaration')

    env.ipam('release', '10.77.0.16')
    result = env.ipam(*sync, '--once')
    check_has(result.stdout, f'Change for existing clients: host {mac(16)} (10.77.0.16) is removed')
    check('10.77.0.16' not in result.stderr, 'an ordinary release is on standard error')
    env.ipam('release', '10.77.0.15')
    check_equal(json.loads(env.ipam(*sync, '--once', '-o', 'json').stdout)['hosts'], 5, 'hosts')
    lab.write(lab.file, lab.read(lab.file) + 'host broken {')
    result = env.ipam(*sync, '--once')
    check('parsed' not in result.stdout + result.stderr, 'a repaired file reads like a failure')


@test()
def dhcp_warns_once_of_a_new_subnet_without_a_base_entry(env):
    lab = Lab(env, 'kea-dhcp4')
    _, client = start_plan(env)
    sync = [*lab.configure_kea(), '--base', 'base.json', '--reload-interval', '0']
    model = {'id': 1, 'subnet': '10.76.0.0/24', 'valid-lifetime': 600, 'comment': 'the model',
             **option('routers', '10.76.0.1'), 'pools': [{'pool': '10.76.0.100/31'}]}
    env.ipam('network', 'add', '10.76.0.0/24', '--gateway', '10.76.0.1', '-t', 'dhcp',
             '--metadata', 'dhcp.lease=600')
    lab.write('base.json', json.dumps([model]))
    check('no entry' not in env.ipam(*sync, '--once').stderr, 'a warning about settings of ipam')
    lab.start_kea()

    model['option-data'] += option('tftp-server-name', 'private.test')['option-data']
    model['pools'][0]['client-class'] = 'KNOWN'
    model['relay'] = {'ip-addresses': []}
    lab.write('base.json', json.dumps([model]))
    service = start_service(env, sync)
    env.ipam('network', 'add', '10.78.0.0/24', '--like', '10.76.0.0/24')
    wait_until('the copy is served', lambda: '10.78.0.0/24' in lab.read(lab.file))
    add_host(client, 11)
    check('private.test' not in report_when_ok(client, 1), 'the report has the value of an option')
    check_equal(re.findall('no entry for (.*)', service.log()),
                ['the new subnet 10.78.0.0/24. Add one if you need settings of the other entries: '
                 'client-class of a pool, option tftp-server-name'], 'the warnings')
    check_equal(service.stop(), 0, 'the exit code')

    for cidr in ('10.79.0.0/24', '10.80.0.0/24'):
        env.ipam('network', 'add', cidr, '--like', '10.76.0.0/24')
    complains(env.ipam(*sync, '--dry-run'), 0, 'new subnets 10.79.0.0/24, 10.80.0.0/24.')
    lab.write('base.json', json.dumps([model, {'subnet': '10.79.0.0/24'}]))
    complains(env.ipam(*sync, '--once'), 0, 'new subnet 10.80.0.0/24.')

    # Only the second subnet lacks a lease time.
    lab.write('base.json', json.dumps([{'id': 1, 'subnet': '10.76.0.0/24', 'valid-lifetime': 900}]))
    env.ipam('network', 'add', '10.81.0.0/24', '-t', 'dhcp', '--metadata', 'dhcp.lease=600')
    env.ipam('network', 'add', '10.82.0.0/24', '-t', 'dhcp')
    complains(env.ipam(*sync, '--dry-run'), 0, 'new subnet 10.82.0.0/24.')


@test()
def dhcp_warns_in_the_first_round_of_changes_for_existing_clients(env):
    lab = Lab(env, 'kea-dhcp4')
    _, client = start_plan(env)
    sync = [*lab.configure_kea(), '--base', 'base.json', '--reload-interval', '0']
    env.ipam('allocation', 'edit', '10.77.0.100', '--mac', mac(1))
    entry, router = {'id': 1, 'subnet': NETWORK}, option('routers', '10.77.0.254')
    lab.write('base.json', json.dumps([{**entry, 'pools': [{'pool': POOL, **router}]}]))
    # In the file of 1.7.0, a host inside a pool did not get the options of that pool.
    lab.write(lab.file, json.dumps([{
        **entry, **option('routers', '10.77.0.1'), 'pools': [{'pool': '10.77.0.101/32', **router}],
        'reservations': [{'hw-address': mac(1), 'ip-address': '10.77.0.100'}]}]))
    lab.write(lab.file + '.state', '# {"all_base_settings":true}')
    lab.start_kea()
    check_equal(lab.lease(mac(1)), '10.77.0.100 10.77.0.1', 'the lease before the upgrade')

    # A failed round changes nothing, so the next one still counts as the first.
    add_host(client, 11)
    lab.configure_kea('missing0')
    service = env.start('sync', ['./ipam', *sync, '--expect-every', '1'])
    wait_until('a round has failed', lambda: 'missing0' in service.log())
    lab.configure_kea()
    add_host(client, 12)
    check('10.77.0.254' not in report_when_ok(client, 3), 'the report has the value of an option')
    check_equal(lab.lease(mac(1)), '10.77.0.100 10.77.0.254', 'the lease after the upgrade')
    env.ipam('release', '10.77.0.11')
    report_when_ok(client, 2)
    loss = f'host {mac(1)} (10.77.0.100) overrides option routers 10.77.0.1 with 10.77.0.254'
    check_equal(re.findall('existing clients: (.*)', service.log()), [loss], 'the logged changes')
