"""Tests `ipam scan --router` against net-snmp's agent on a Linux router in a private namespace."""
import datetime
import json
import os
import pathlib
import re
import sys

from harness import check, check_equal, check_has, test, wait_until
from harness.commands import complains
from harness.files import write
from harness.programs import need
from harness.sample_data import hex_mac
from harness.servers import start_server
from network_services.scan_lab import Lab
from network_services.scan_steps import (FAR, FAR_IPV6, HOSTS, ROUTER, RoutedLab, next_free,
                                         observed, replace_walker, scan, scan_on_terminal)

# This program runs its arguments, and prints their user time, system time and peak memory.
MEASURE = ('import os, sys; child = os.spawnv(os.P_NOWAIT, sys.argv[1], sys.argv[1:]); '
           'print(*os.wait4(child, 0)[2][:3], file=sys.stderr)')


def peak_kibibytes(process):
    return int(re.search(r'VmHWM:\s*(\d+)', (process / 'status').read_text())[1])


def macs(client, network='net-1'):
    return {ip: found for ip, found in observed(client, network, 'mac').items() if found}


def check_hosts_are_found(env, version, router):
    lab = RoutedLab(env, version)
    for n in HOSTS:
        lab.client.post('/allocations', {'cidr': FAR_IPV6, 'ip': f'fd00:1::{n}'})
    # The router still remembers a host that has been unplugged.
    lab.ip(f'neigh add 10.78.0.9 lladdr {hex_mac(9)} dev far nud stale', namespace='router')
    replace_walker(env, f'echo "$@" >>calls; exec {need("snmpbulkwalk")} "$@"')
    output = scan_on_terminal(env, FAR, FAR_IPV6, '--router', router).decode()
    for text in ('Waiting for the routers', 'Reading routers: 0 of 1', '\x1b[KFound 7 hosts',
                 '2 hosts outside every network of the VRF, such as 10.77.0.1, fd00::1'):
        check(text in output, f'{text!r} is not in {output!r}')
    check_equal(macs(lab.client), {f'10.78.0.{n}': one for n, one in HOSTS.items()}, 'IPv4')
    check_equal(macs(lab.client, 'net-2'), {f'fd00:1::{n}': one for n, one in HOSTS.items()},
                'IPv6')
    check_equal(observed(lab.client)['10.78.0.2'], 'unknown', 'the host that ignores ping')
    check_equal(next_free(lab.client), '10.78.0.5', 'next address')
    check(lab.secret not in output + env.run(['cat', 'calls']).stdout, 'the secret was shown')

    env.ipam('observation', 'forget', FAR)
    env.run(['sh', '-c', f'snmpbulkwalk -OnqxetU {ROUTER} 1.3.6.1.2.1.4.35.1.4 | '
                         './ipam observation import -'])
    check_equal(list(macs(lab.client).values()), list(HOSTS.values()), 'imported hosts')


@test()
def scan_reads_a_router_with_snmpv2c(env):
    check_hosts_are_found(env, '2c', ROUTER)


@test()
def scan_reads_a_router_with_snmpv3(env):
    check_hosts_are_found(env, '3', 'fd00::fe')


@test()
def scan_with_an_unread_router_is_partial_where_no_other_was_read(env):
    lab = RoutedLab(env, '2c')
    client = lab.client
    then = datetime.datetime.now(datetime.timezone.utc) - datetime.timedelta(days=40)
    client.post('/allocations', {'cidr': FAR, 'ip': '10.78.0.20'})
    client.post('/observations', {'hosts': [{'ip': '10.78.0.20', 'seen_at': then.isoformat()}]},
                expect=200)

    done = env.ipam('scan', FAR, '--router', ROUTER, expect=None,
                    env={**env.variables, 'PATH': env.directory})
    complains(done, 1, 'apt install snmp')
    statuses = {'10.78.0.1': 'reserved', '10.78.0.3': 'unknown', '10.78.0.4': 'unknown',
                '10.78.0.20': 'ok'}
    check_equal(observed(client), statuses, 'statuses without the program')

    branch = '10.79.0.0/29'
    lab.ip(f'route add {branch} via {ROUTER}')
    lab.ip('address add 10.79.0.1/32 dev lo', namespace='router')
    client.post('/networks', {'cidr': branch})
    client.post('/allocations', {'cidr': branch, 'ip': '10.79.0.2'})
    client.post('/observations', {'hosts': [{'ip': '10.79.0.2', 'seen_at': then.isoformat()}]},
                expect=200)
    # net-snmp quotes the last line in its own error message. No agent listens on port 1161.
    write(env, 'snmp.conf', f'defVersion 2c\ndefCommunity {lab.secret}\nretries 0\n{lab.secret}\n')
    done = scan(env, FAR, branch, '--router', ROUTER, '--router', f'{ROUTER}:1161',
                '--expect-every', '900', expect=None)
    service = env.ipam('service', 'list', '--output', 'json')
    check_has(service.stdout, 'failing')
    for text in (f'cannot read the router {ROUTER}:1161', 'Timeout', 'line 4 is invalid'):
        complains(done, 1, text)
        check_has(service.stdout, text)
    check(lab.secret not in done.stdout + done.stderr + service.stdout, 'the secret was shown')
    check_equal(observed(client), {**statuses, '10.78.0.2': 'unknown', '10.78.0.20': 'stale'},
                'statuses behind the router that was read')
    check_equal(observed(client, 'net-3'), {'10.79.0.1': 'unknown', '10.79.0.2': 'ok'},
                'statuses in the other network')

    write(env, 'arp.txt', f'10.79.0.3 dev eth0 lladdr {hex_mac(3)} REACHABLE\n')
    for options, status in ((['--partial'], 'ok'), ([], 'ok'), (['--complete'], 'stale')):
        env.ipam('observation', 'import', 'arp.txt', *options)
        check_equal(observed(client, 'net-3')['10.79.0.2'], status, f'after an import {options}')


@test()
def scan_distrusts_proxy_arp_in_the_table_of_a_router(env):
    lab = RoutedLab(env, '2c')
    lab.ip('link add d0 up type veth peer name d1', 'link set d1 up',
           'route add 10.78.0.8/29 dev d0', 'route add 10.78.0.16/28 dev d0', namespace='h3')
    for name in ('ip_forward', 'conf/eth0/proxy_arp'):
        lab.sysctl(name, 1, 'h3')
    complains(scan(env, FAR, '--router', ROUTER), 0, f'{hex_mac(3)} responded for')
    check_equal(observed(lab.client, field='mac'), {
        '10.78.0.1': None, '10.78.0.2': HOSTS[2], '10.78.0.3': None, '10.78.0.4': HOSTS[4]},
        'hosts')


@test()
def scan_keeps_the_entries_that_a_router_drops_before_its_end(env):
    lab = Lab(env)
    lab.add_host(hex_mac(254), f'{ROUTER}/24')
    lab.ip(f'route add {FAR} via {ROUTER}')
    _, client = start_server(env)
    client.post('/networks', {'cidr': FAR, 'pool': True})
    # Each reading shows another host. The 64 probes take just over the pause between readings.
    replace_walker(env, 'case "$*" in *.4.22.1.2) echo >>calls\n'
                        f'echo .1.3.6.1.2.1.4.22.1.2.3.10.78.0.$(wc -l <calls) {hex_mac(2)}; esac')
    check_has(env.ipam('scan', FAR, '--router', ROUTER, '--rate', '2', seconds_max=120).stdout,
              'was partial')
    check_equal(list(observed(client))[:2], ['10.78.0.1', '10.78.0.2'], 'hosts')


@test()
def scan_reads_an_unsorted_table(env):
    lab, column = RoutedLab(env, '2c'), '.1.3.6.1.2.1.4.22.1.2'
    env.variables['MIBS'] = ''
    row = f'{column}.3.10.78.0'
    write(env, 'table.sh', f'case $2 in {column}) n=30;; *.10) exit;;\n'
                           '*) n=$((${2##*.} - 1));; esac\n'
                           f'echo {row}.$n; echo octet; echo 02 00 00 00 00 $n\n')
    write(env, 'unsorted.conf',
          f'rocommunity {lab.secret}\npass {column} /bin/sh {env.path("table.sh")}\n')
    agent = env.start('unsorted', [need('snmpd'), '-f', '-Lo', '-C', '-c', 'unsorted.conf',
                                   '-I', 'pass,vacm_conf', 'udp:127.0.0.1:1161'])
    wait_until('the agent runs', lambda: 'NET-SNMP version' in agent.log())
    complains(env.run(['snmpbulkwalk', '127.0.0.1:1161', column], expect=None), 1, 'not increasing')
    scan(env, FAR, '--router', '127.0.0.1:1161')
    check_equal(list(macs(lab.client)), [f'10.78.0.{n}' for n in range(10, 31)], 'hosts')


@test()
def scan_records_25000_entries_of_a_router(env):
    Lab(env)
    server, client = start_server(env)
    client.post('/networks', {'cidr': FAR_IPV6})
    write(env, 'walk', ''.join(
        f'.1.3.6.1.2.1.4.35.1.4.3.2.16.253.0.0.1.0.0.0.0.0.0.0.0.0.0.{n >> 8}.{n & 255} '
        f'"02 00 00 00 {n >> 8:02X} {n & 255:02X} "\n' for n in range(1, 25001)))
    replace_walker(env, 'case "$*" in *.4.35.1.4) cat walk; esac')
    process = pathlib.Path(f'/proc/{server.popen.pid}')
    idle = peak_kibibytes(process)
    done = env.run([sys.executable, '-c', MEASURE, './ipam', 'scan', FAR_IPV6,
                    '--router', ROUTER, '--output', 'json'])
    check_equal(json.loads(done.stdout)['recorded'], 25000, 'recorded hosts')
    user, system, kibibytes = map(float, done.stderr.split())
    ticks = sum(map(int, (process / 'stat').read_text().split()[13:15]))
    seconds = user + system + ticks / os.sysconf('SC_CLK_TCK')
    kibibytes += peak_kibibytes(process) - idle
    cost = f'the scan and the server took {seconds:.2f} s and {kibibytes * 1024 / 1e6:.0f} MB'
    env.notes.append(cost)
    env.check_time(seconds <= 1 and kibibytes * 1024 <= 100e6, cost)
