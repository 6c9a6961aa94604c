#!/usr/bin/env python3
"""Measures `ipam dns sync` against BIND on loopback. Use a release build.

The run fails if the first pass is slower than nsupdate with 200 records per message, if the 99th
percentile of the time until a change is served exceeds one second, or if the process needs 200 MB.
"""
import argparse
import os
import socket
import statistics
import struct
import sys
import time

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
sys.path.insert(0, os.path.join(ROOT, 'tests', 'e2e'))
from harness import Client, Environment, Process, Skip, free_port, wait_until  # noqa: E402
from network_services.dns_servers import (FORWARD, Bind, Sync, check_records,  # noqa: E402
                                          records_of)

RECORDS_PER_MESSAGE = 200
LATENCY_SECONDS_MAX = 1.0
MEMORY_BYTES_MAX = 200_000_000
WAIT_SECONDS_MAX = 600
POLL_SECONDS = 0.001


def hosts_of(count: int) -> dict[str, str]:
    return {f'10.{i // 62500}.{i // 250 % 250}.{i % 250 + 1}': f'host{i}' for i in range(count)}


def start_ipam(env: Environment, hosts: dict[str, str]) -> Client:
    port = free_port()
    env.start('ipam', ['./ipam', 'server', '--address', f'127.0.0.1:{port}', '--db', f'db{port}'])
    client = Client(port)
    wait_until('ipam is healthy', lambda: client.request('GET', '/health').status == 200)
    client.post('/networks', {'cidr': '10.0.0.0/8'})
    with open(env.path('hosts.csv'), 'w', encoding='ascii') as file:
        file.write('ip,hostname\n' + ''.join(f'{ip},{name}\n' for ip, name in hosts.items()))
    env.ipam('import', 'hosts.csv', '--server', f'http://127.0.0.1:{port}',
             seconds_max=WAIT_SECONDS_MAX)
    client.close()
    return client


def first_pass_seconds(env: Environment, tool: str, port: int, hosts: dict[str, str]) -> float:
    """Returns the seconds that `tool` needs to fill an empty BIND zone, and checks the result."""
    dns = Bind(env, {FORWARD: ''}).start()
    if tool == 'ipam':
        command = ['./ipam', *Sync(dns, port).arguments('--once')]
    else:
        updates = [f'update add {name}.{FORWARD} 300 A {ip}\n' for ip, name in hosts.items()]
        script = f'server 127.0.0.1 {dns.port}\nzone {FORWARD}\n' + ''.join(
            ''.join(updates[first:first + RECORDS_PER_MESSAGE]) + 'send\n'
            for first in range(0, len(updates), RECORDS_PER_MESSAGE))
        command = ['nsupdate', '-v', '-k', dns.key_file, dns.write('updates', script)]
    start = time.monotonic()
    env.run(command, seconds_max=WAIT_SECONDS_MAX)
    seconds = time.monotonic() - start
    check_records(dns.records(), {row for row in records_of(hosts) if row[1] == 'A'}, tool)
    dns.process.kill()
    return seconds


def compare_first_pass(env: Environment, count: int, rounds: int) -> bool:
    hosts = hosts_of(count)
    port = start_ipam(env, hosts).port
    times: dict[str, list[float]] = {'ipam': [], 'nsupdate': []}
    for number in range(rounds):
        for tool in sorted(times, reverse=number % 2 == 1):
            times[tool].append(first_pass_seconds(env, tool, port, hosts))
    medians = {tool: statistics.median(seconds) for tool, seconds in times.items()}
    print(f'| First pass of {count:,} records | Median seconds | Range | Records per second |')
    print('|---|---|---|---|')
    for tool, median in medians.items():
        print(f'| {tool} | {median:.3f} | {min(times[tool]):.3f} to {max(times[tool]):.3f} '
              f'| {count / median:,.0f} |', flush=True)
    return medians['ipam'] <= medians['nsupdate']


def resolves(port: int, host: str) -> bool:
    """Queries the DNS server for the host directly over UDP.

    dig is not used, because starting it takes longer than most updates.
    """
    name = b''.join(bytes([len(label)]) + label.encode()
                    for label in f'{host}.{FORWARD}.'.split('.'))
    with socket.socket(type=socket.SOCK_DGRAM) as udp:
        udp.settimeout(10)
        udp.sendto(struct.pack('!6H', 1, 0, 1, 0, 0, 0) + name + struct.pack('!2H', 1, 1),
                   ('127.0.0.1', port))
        answers: int = struct.unpack_from('!6H', udp.recv(512))[3]
    return answers > 0


def change_seconds(client: Client, dns_port: int, count: int) -> list[float]:
    """Measures how soon DNS shows an allocation, a rename and a release, in rotation.

    Each measurement includes the request to ipam.
    """
    times, path = [], ''
    for number in range(count):
        kind, name = number % 3, f'change{number}'
        start = time.monotonic()
        if kind == 0:
            created = client.post('/allocations', {'network_id': 'net-1', 'hostname': name})
            path = f'/allocations/{created.json()["id"]}'
        elif kind == 1:
            client.expect(200, 'PATCH', path, {'hostname': name})
        else:
            client.expect(204, 'POST', f'{path}/release')
            name = f'change{number - 1}'
        while resolves(dns_port, name) != (kind != 2):
            if time.monotonic() - start > WAIT_SECONDS_MAX:
                raise AssertionError(f'the change of {name} was never served')
            time.sleep(POLL_SECONDS)
        times.append(time.monotonic() - start)
    return times


def peak_bytes(process: Process) -> int:
    with open(f'/proc/{process.popen.pid}/status', encoding='ascii') as file:
        return next(int(line.split()[1]) * 1024 for line in file if line.startswith('VmHWM'))


def measure_following(env: Environment, count: int, changes: int, interval: int) -> bool:
    """Measures a sync process that fills both zones, and then a second one with nothing to do."""
    client = start_ipam(env, hosts_of(count))
    dns = Bind(env).start()
    sync = Sync(dns, client.port)
    print(f'\n| {count:,} hosts, {changes} changes | Start, s | p50, ms | p99, ms | Maximum, ms '
          '| Peak memory, MB |\n|---|---|---|---|---|---|')
    is_met = True
    for zones in ('Empty zones', 'Filled zones'):
        start = time.monotonic()
        process = sync.start('--metrics-file', sync.metrics_file, '--interval', str(interval))
        wait_until('both zones are synchronized', lambda: all(
            sync.gauge('in_sync', zone) == 1 and sync.gauge('records', zone) >= count
            for zone in dns.zones), WAIT_SECONDS_MAX)
        start_seconds = time.monotonic() - start
        times = change_seconds(client, dns.port, changes)
        client.close()
        memory = peak_bytes(process)
        process.stop()
        os.remove(sync.metrics_file)
        cuts = statistics.quantiles(times, n=100, method='inclusive')
        print(f'| {zones} | {start_seconds:.1f} | {cuts[49] * 1000:.0f} | {cuts[98] * 1000:.0f} '
              f'| {max(times) * 1000:.0f} | {memory / 1e6:.0f} |', flush=True)
        is_met = is_met and cuts[98] <= LATENCY_SECONDS_MAX and memory < MEMORY_BYTES_MAX
    return is_met


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('binary', help='the ipam binary')
    parser.add_argument('--records', type=int, default=10_000, help='size of the first pass')
    parser.add_argument('--rounds', type=int, default=15, help='rounds of the first pass')
    parser.add_argument('--hosts', type=int, default=100_000, help='hosts during the changes')
    parser.add_argument('--cycles', type=int, default=100,
                        help='how often a host is allocated, renamed and released')
    parser.add_argument('--interval', type=int, default=300,
                        help='seconds between full comparisons; lower it to measure their effect')
    options = parser.parse_args()
    env = Environment('dns-bench', os.path.abspath(options.binary))
    try:
        results = [compare_first_pass(env, options.records, options.rounds),
                   measure_following(env, options.hosts, 3 * options.cycles, options.interval)]
    except Skip as missing:
        sys.exit(str(missing))
    except AssertionError:
        env.print_logs(print)
        raise
    finally:
        env.end_processes()
        env.remove()
    print('\nAll targets are met.' if all(results) else '\nA target is missed.')
    return 0 if all(results) else 1


if __name__ == '__main__':
    sys.exit(main())
