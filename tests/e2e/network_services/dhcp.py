"""Tests `ipam dhcp sync` with Kea, dnsmasq, ISC dhcpd and a real DHCP client."""
import contextlib
import json
import os
import re
import signal
import time

from harness import check, check_equal, free_port, test, wait_until
from harness.commands import complains
from harness.dhcp_lab import NETWORK, Lab, add_host, need_lab_programs, start_plan
from harness.documents import read_document
from harness.guides import follow, with_ipam_in_the_path
from harness.netbox import Netbox
from harness.sample_data import mac
from harness.servers import need_ports, start_server
from network_services.dhcp_steps import gauges, kea_subnets


def kea_hosts():
    return sorted(host['ip-address'] for one in kea_subnets() for host in one['reservations'])


@test()
def dhcp_kea_follows_the_plan_through_a_restart_of_ipam(env):
    lab = Lab(env, 'kea-dhcp4')
    server, client = start_plan(env)
    add_host(client, 11, hostname='web')
    sync = [*lab.configure_kea(), '--metrics-file', 'metrics']
    warnings = env.ipam(*sync, '--once').stderr
    check('pending' in warnings, 'no warning that Kea is not running')
    check('"persist": false' in warnings, 'no warning that Kea forgets its leases')
    check_equal(gauges(lab)['in_sync'], 0, 'in_sync while the reload is pending')
    kea = lab.start_kea()
    check_equal(lab.lease(mac(11)), '10.77.0.11 10.77.0.1', 'the reserved host')
    check_equal(lab.address(mac(99)), '10.77.0.101', 'a dynamic client')

    follower = env.start('sync', ['./ipam', *sync])
    wait_until('the pending reload is done', lambda: gauges(lab)['in_sync'])
    second = add_host(client, 12)
    wait_until('Kea has the new host', lambda: '10.77.0.12' in kea_hosts())
    check_equal(lab.address(mac(12)), '10.77.0.12', 'the new host')

    wait_until('the round has ended', lambda: gauges(lab)['hosts'] == 2)
    reloads, success = kea.log().count('DHCP4_CONFIG_COMPLETE'), gauges(lab)
    client.expect(200, 'PATCH', f'/allocations/{second}', {'description': 'not for DHCP'})
    wait_until('another round has ended', lambda: gauges(lab) != success)
    check_equal(kea.log().count('DHCP4_CONFIG_COMPLETE'), reloads, 'reloads without a reason')

    server.kill()
    wait_until('the outage is reported', lambda: not gauges(lab)['in_sync'])
    check(gauges(lab)['last_success_timestamp_seconds'] > 0, 'the last success was forgotten')
    check_equal(lab.address(mac(11)), '10.77.0.11', 'the host while ipam is down')
    client.close()
    env.start('server', server.popen.args)
    wait_until('ipam is back', lambda: client.request('GET', '/health').status == 200)
    env.ipam('release', '10.77.0.12')
    add_host(client, 13)
    wait_until('the follower resumes', lambda: kea_hosts() == ['10.77.0.11', '10.77.0.13'])
    check_equal(follower.stop(), 0, 'exit code after SIGTERM')


@test()
def dhcp_kea_keeps_serving_after_every_failure(env):
    lab = Lab(env, 'kea-dhcp4')
    _, client = start_plan(env)
    add_host(client, 11)
    many = [add_host(client, number) for number in range(20, 40)]
    base = json.dumps([{'id': 7, 'subnet': NETWORK, 'valid-lifetime': 600},
                       {'id': 8, 'subnet': '10.88.0.0/24'}])
    lab.write('base.json', base)
    lab.write(lab.file, base)
    sync = [*lab.configure_kea(), '--base', 'base.json', '--once']
    lab.start_kea()
    add_host(client, 5, mac=mac(11), description='"}]} <?include "/nonexistent"?>')
    complains(env.ipam(*sync, expect=1), 1, 'gains option routers')
    check('10.77.0.5:' in env.ipam(*sync, '--force').stderr, 'no warning names the duplicate')
    check_equal(sorted((one['id'], one['valid-lifetime']) for one in kea_subnets()),
                [(7, 600), (8, 7200)], 'settings of the base file')
    good = lab.read(lab.file)

    def refused(code, text, *options):
        complains(env.ipam(*sync, *options, expect=None), code, text)
        check_equal(lab.read(lab.file), good, f'the file after "{text}"')
        check_equal(lab.address(mac(11)), '10.77.0.11', f'the older host after "{text}"')

    add_host(client, 12)
    lab.configure_kea('missing0')
    refused(1, 'missing0')
    lab.write('kea.conf', '{"Dhcp4": {}}')
    refused(1, 'does not include')
    lab.configure_kea()
    refused(1, 'has the tag', '--tag', 'mistyped')
    refused(3, 'was not changed', '--server', f'http://127.0.0.1:{free_port()}')
    for allocation in many:
        client.post(f'/allocations/{allocation}/release', None, 204)
    refused(1, 'remove 20 of 21 hosts')
    env.ipam(*sync, '--force')
    check_equal(kea_hosts(), ['10.77.0.11', '10.77.0.12'], 'hosts after --force')
    check_equal([name for name in os.listdir(env.directory) if name.endswith(('.part', '.reload'))],
                [], 'temporary files')


@test()
def dhcp_dnsmasq_takes_no_hostname_for_an_instruction(env):
    lab = Lab(env, 'dnsmasq')
    _, client = start_plan(env)
    lab.write(lab.file, env.ipam('export', '--format', 'dnsmasq').stdout)
    os.chmod(lab.file, 0o644)
    sync = [*lab.start_dnsmasq('10.77.0.100,10.77.0.101'), '--once']
    names = dict(enumerate(('web.example.com', 'ignore', 'infinite', '12h', '10.77.0.99'), 11))
    for number, name in names.items():
        add_host(client, number, hostname=name, description='a,ignore')
    env.ipam(*sync, umask=0o077)
    for number, name in names.items():
        wait_until(f'{name} is served', lambda: lab.address(mac(number)) == f'10.77.0.{number}')
    leases = [line.split() for line in lab.read('leases').splitlines()]
    check_equal(sorted(lease[3] for lease in leases), [*'****', 'web'], 'hostnames')
    check(all(3000 < int(lease[0]) - time.time() <= 3600 for lease in leases), f'times: {leases}')

    env.ipam('release', '10.77.0.11')
    env.ipam(*sync)
    wait_until('the released host uses the pool', lambda: lab.address(mac(11)) == '10.77.0.101')
    check_equal(lab.lease(mac(77), 2), '', 'a lease when only an allocated address is left')
    good = lab.read(lab.file)
    add_host(client, 30)
    complains(env.ipam(*sync[:5], '--reload', 'false', '--once', expect=None), 1, 'was restored')
    check_equal(lab.read(lab.file), good, 'the file after a failed reload')
    env.ipam(*sync, '--expect-every', '60')
    check_equal(client.get('/services').json()[0]['messages'],
                ['only the file and the exit code of --reload were checked'], 'the status')


@test()
def dhcp_dhcpd_serves_hosts_outside_its_ranges(env):
    lab = Lab(env, 'dhcpd')
    _, client = start_plan(env)
    add_host(client, 11, hostname='twin')
    add_host(client, 12, hostname='twin')
    configuration = f'subnet 10.77.0.0 netmask 255.255.255.0 {{ }}\ninclude "{lab.file}";\n'
    lab.write('leases', '')
    restart = ('[ ! -e pid ] || kill $(cat pid); '
               'dhcpd -d --no-pid -cf dhcpd.conf -lf leases lan > dhcpd.log 2>&1 & echo $! > pid')

    def stop_dhcpd():
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            os.kill(int(lab.read('pid')), signal.SIGKILL)
    env.closers.append(stop_dhcpd)
    sync = ['dhcp', 'sync', 'dhcpd', '--file', lab.file, '--dhcp-config', 'dhcpd.conf',
            '--reload', restart, '--once']
    lab.write('dhcpd.conf', configuration + 'nonsense 5;\n')
    complains(env.ipam(*sync, expect=None), 1, 'nonsense')
    check(not os.path.exists(lab.file), 'a file was installed although the check failed')
    lab.write('dhcpd.conf', configuration)
    complains(env.ipam(*sync), 0, '10.77.0.100: it is in use inside a pool')
    for number in (11, 12):
        check_equal(lab.address(mac(number), 10), f'10.77.0.{number}', 'the reserved host')


def exported_pools(env):
    subnets = json.loads(env.ipam('export', '--format', 'kea').stdout)
    return [one['pool'] for one in subnets[0]['pools']]


@test()
def dhcp_pools_leave_out_an_address_until_its_quarantine_ends(env):
    _, client = start_plan(env)
    env.ipam('network', 'edit', NETWORK, '--quarantine', '3600')
    env.ipam('release', '10.77.0.100')
    check_equal(exported_pools(env), ['10.77.0.101 - 10.77.0.101'], "Kea's pools")
    check('10.77.0.100: it is in quarantine' in env.ipam('export', '--format', 'dhcpd').stdout,
          'the file for dhcpd does not name the address')

    # The synchronizer refuses to remove many hosts at once. Removing this block would trigger that
    # guard if its addresses counted as hosts.
    env.ipam('network', 'edit', NETWORK, '--quarantine', '1')
    env.ipam('reservation', 'add', NETWORK, '10.77.0.110', '10.77.0.139', '-t', 'dhcp')
    block = client.post('/allocations', {'cidr': NETWORK, 'ip': '10.77.0.110', 'count': 30,
                                         'force': True}).json()['id']
    env.start('sync', ['./ipam', 'dhcp', 'sync', 'dnsmasq', '--file', 'hosts', '--reload', 'true'])

    def withheld():
        with contextlib.suppress(FileNotFoundError), open(env.path('hosts'), 'rb') as file:
            return [line.split(b',')[1].decode() for line in file.read().splitlines()[1:]]
        return []
    wait_until('the block is withheld', lambda: len(withheld()) == 31)
    client.post(f'/allocations/{block}/release', None, 204)
    wait_until('the block returns to the pool', lambda: withheld() == ['10.77.0.100'])


@test()
def dhcp_kea_does_not_lease_a_moved_hosts_address(env):
    lab = Lab(env, 'kea-dhcp4')
    start_plan(env)
    sync = lab.configure_kea()
    env.ipam('move', '10.77.0.100', '--to', '10.77.0.20')
    env.ipam(*sync, '--once')
    lab.start_kea()
    env.start('sync', ['./ipam', *sync])
    check_equal(lab.address(mac(98)), '10.77.0.101', 'the first client')
    check_equal(lab.address(mac(99), attempts=1), '', 'the second client')

    env.ipam('observation', 'forget', '--vacated', '10.77.0.100')
    wait_until('the address returns to the pool',
               lambda: '10.77.0.100' in kea_subnets()[0]['pools'][0]['pool'])
    check_equal(lab.address(mac(99)), '10.77.0.100', 'the second client afterward')


@test()
def dhcp_pools_can_be_resized_and_vacate_their_addresses(env):
    server, client = start_plan(env)
    env.ipam('network', 'edit', NETWORK, '--quarantine', '3600')
    edit = ['reservation', 'edit', NETWORK, 'res-1']

    def status(number):
        return client.get(f'/addresses/10.77.0.{number}').json()['status']
    before = client.get('/networks').headers['x-ipam-revision']
    env.ipam(*edit, '--start', '10.77.0.2', '--end', '10.77.0.9')
    complains(env.ipam(*edit, '--start', '10.77.0.5'), 0, 'are vacated through')
    check_equal(exported_pools(env), ['10.77.0.5 - 10.77.0.9'], 'the smaller pool')
    check_equal(client.post('/allocations', {'cidr': NETWORK}).json()['ip'], '10.77.0.10',
                'the first address that no DHCP client can have')
    check_equal(client.get('/history?ip=10.77.0.3').json()[0]['changes'],
                [{'field': 'start', 'old': '10.77.0.2', 'new': '10.77.0.5'}], 'the history')
    check('10.77.0.101' in client.get(f'/export?at={before}').body.decode(), 'the former range')
    for wrong in ({'start': None}, {'start': '10.77.0.20'}, {'end': '10.78.0.1'}, {'end': '::1'}):
        response = client.request('PATCH', '/networks/net-1/reservations/res-1', wrong)
        check(response.status in (400, 409), f'{wrong}: {response!r}')

    client.close()
    server.stop()
    _, client = start_server(env)
    env.variables['IPAM_SERVER'] = f'http://127.0.0.1:{client.port}'
    check_equal([status(4), status(5)], ['vacated', 'reserved'], 'statuses after a restart')
    check(client.get('/audit/verify').json()['intact'], 'the stored data is not intact')
    client.post('/transactions', {'operations': [
        {'op': 'reservation.update', 'id': 'res-1', 'start': '10.77.0.4'}]}, 200)
    check_equal([status(3), status(4)], ['vacated', 'reserved'], 'statuses after growing')
    Netbox(client.port)(200, 'PATCH', '/ipam/ip-ranges/1/', {'end_address': '10.77.0.7/24'})
    check_equal((exported_pools(env), status(8)), (['10.77.0.4 - 10.77.0.7'], 'vacated'),
                "the result of NetBox's API")


@test()
def dhcp_pools_say_how_long_leaving_addresses_are_protected(env):
    _, client = start_plan(env)
    with open(env.path('untagged.json'), 'w', encoding='ascii') as file:
        json.dump([{'type': 'reservation', 'ip': '10.77.0.100', 'end_ip': '10.77.0.101',
                    'tags': ['static']}], file)
    edit = ['reservation', 'edit', NETWORK, 'res-1']

    def latest():
        return client.get('/networks').headers['x-ipam-revision']
    for arguments in ([*edit, '--end', '10.77.0.100'], [*edit, '--remove-tag', 'dhcp'],
                      [*edit, '--tags', ''], ['import', 'untagged.json', '--on-conflict', 'update'],
                      ['reservation', 'delete', '--where', 'tag=dhcp', '--yes']):
        verb = 'leaves' if '--end' in arguments else 'leave'
        complains(env.ipam(*arguments), 0, f'10.77.0.101 {verb} a DHCP pool')
        check_equal(env.ipam('undo', latest()).stderr, '', f'warnings of the undo of {arguments}')
    check_equal(env.ipam('reservation', 'edit', NETWORK, 'res-2', '--end', '10.77.0.120').stderr,
                '', 'warnings of a larger pool')
    complains(env.ipam('undo', latest()), 0, ' a DHCP pool, and')


@test()
def dhcp_sync_explains_wrong_usage(env):
    for text, arguments in (('must be kea', 'bind --file f'), ('--file is', 'kea'),
                            ('--dhcp-config is', 'kea --file f'),
                            ('--reload is', 'dnsmasq --file f'),
                            ('only with kea', 'dnsmasq --file f --reload true --base b'),
                            ('different files', 'kea --file f --dhcp-config c --base ./f')):
        complains(env.ipam('dhcp', 'sync', *arguments.split(), expect=None), 2, text)
    env.ipam('network', 'add', NETWORK, '-t', 'dhcp')
    sync = ['dhcp', 'sync', 'dnsmasq', '--file', 'f', '--reload', 'true']
    check('server' in env.ipam(*sync, expect=None).stderr, 'it follows without a server')
    check_equal(json.loads(env.ipam(*sync, '--once', '--output', 'json').stdout)['result'],
                'reloaded', '--once on the database')


@test()
def dhcp_networks_of_an_imported_router_are_tagged(env):
    with open(env.path('router'), 'w', encoding='ascii') as file:
        file.writelines(f"config interface '{name}'\n\toption proto 'static'\n"
                        f"\toption ipaddr '10.0.{number}.1'\n\toption netmask '255.255.255.0'\n"
                        for number, name in enumerate(('lan', 'wan')))
        file.write("config dhcp 'lan'\n\toption interface 'lan'\n\toption start '100'\n"
                   "\toption limit '50'\n")
    env.ipam('import', '--format', 'openwrt', 'router')
    subnets = json.loads(env.ipam('export', '--format', 'kea').stdout)
    check_equal([(one['subnet'], one['pools']) for one in subnets],
                [('10.0.0.0/24', [{'pool': '10.0.0.100 - 10.0.0.149'}])], 'exported subnets')


@test()
def dhcp_guide_imports_the_leases_of_kea(env):
    lab = Lab(env, 'kea-dhcp4')
    env.run(['mount', '-t', 'tmpfs', 'tmpfs', '/var/lib'])
    env.closers.append(lambda: env.run(['umount', '--lazy', '/var/lib']))
    os.mkdir('/var/lib/kea', 0o750)
    _, client = start_plan(env)
    sync = lab.configure_kea()
    lab.write('kea.conf', lab.read('kea.conf').replace('"persist": false', '"persist": true'))
    env.ipam(*sync, '--once')
    lab.start_kea()
    check_equal(lab.address(mac(99)), '10.77.0.101', 'a dynamic client')

    def state():
        return client.get('/networks/net-1/stats').json()['capacity']['state']
    check_equal(state(), 'unknown', 'the capacity before the import')
    with_ipam_in_the_path(env)
    job, = re.findall(r'^(?:[*/\d]+ ){5}root (.*)', read_document('docs/connect/dhcp.md'), re.M)
    for _ in range(2):
        done = env.run(['sh', '-ec', job])
        check_equal(done.stdout + done.stderr, '', 'output that cron would mail')
        check_equal(state(), 'full', 'the capacity after the import')


@test()
def dhcp_guide_serves_a_reservation(env):
    need_lab_programs(env, 'kea-dhcp4')
    need_ports(8080)
    for folder in ('/etc/kea', '/var/lib'):
        env.run(['mount', '-t', 'tmpfs', 'tmpfs', folder])
    env.closers.append(lambda: env.run(['umount', '--lazy', '/var/lib']))
    # Debian 13 packages the directory with this owner and mode.
    env.run(['install', '-d', '-m', '750', '-o', '_kea', '-g', '_kea', '/etc/kea'])
    check_equal(follow(env, 'docs/connect/dhcp-tutorial.md'), 2, 'outputs that were compared')
